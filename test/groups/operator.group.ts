// A module is loaded once, so the hook of this one has to be outside the blocks of the files that share it.
import '../integration/mesh/steady-clock.ts';
import { declareGroup } from './declare-group.ts';

declareGroup('operator');
