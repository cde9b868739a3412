import { declareGroup } from './declare-group.ts';

declareGroup('calls');
