// A module is loaded once, so the hooks of these have to be outside the blocks of the files that share it.
import '../integration/mesh/steady-clock.ts';
import '../unit/proxy/transport/tcp-peers.ts';
import { declareGroup } from './declare-group.ts';

declareGroup('proxy');
