// A module is loaded once, so the hook of this one has to be outside the blocks of the files that share it.
import '../unit/proxy/transport/tcp-peers.ts';
import { declareGroup } from './declare-group.ts';

declareGroup('proxy');
