import { declareGroup } from './declare-group.ts';

declareGroup('traces');
