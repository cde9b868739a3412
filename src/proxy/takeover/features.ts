import type { InboundLayer } from '../inbound/layer.ts';
import type { RelayMovesLayer } from '../relay-moves/layer.ts';
import type { ServersLayer } from '../servers/layer.ts';
import type { TransfersLayer } from '../transfers/layer.ts';
import type { UpkeepLayer } from '../upkeep/layer.ts';

/** The layers that stand side by side on the core. */
export interface Features extends InboundLayer, RelayMovesLayer, ServersLayer, TransfersLayer, UpkeepLayer {}
