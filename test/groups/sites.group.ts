import { declareGroup } from './declare-group.ts';

declareGroup('sites');
