import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { parseCallMove } from '../../../schema/reports/call-move.ts';
import { parseOrderRequest, type OrderReceipt, type OrderRequest } from '../../../schema/reports/orders.ts';
import type { Problem } from '../../../schema/base/problem.ts';
import type { BrakeState } from '../../../schema/reports/brake-state.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { CallMoveOrder } from './call-move-order.ts';
import { hasOperator } from '../handover/has-operator.ts';
import type { OrderChecks } from './order-checks.ts';
import type { Orders } from '../handover/orders.ts';
import type { PodStatuses } from '../rebalance/pod-statuses.ts';
import type { Steering } from './steering.ts';

/** Why an order was not taken. With status 503, another pod may take it. */
export interface OrderRefusal {
  readonly status: 400 | 409 | 503;
  readonly problem: string;
  /** Set if the brake on planned moves is the reason. */
  readonly brakeState?: BrakeState;
}

export interface OrderDeskParts {
  readonly callMove: CallMoveOrder;
  readonly checks: OrderChecks;
  readonly config: ProxyConfig;
  readonly mesh: MeshView;
  readonly orders: Orders;
  readonly runtime: Runtime;
  readonly statuses: PodStatuses;
  readonly steering: Steering;
}

/** Takes the orders that people give to this pod. */
export class OrderDesk {
  readonly #parts: OrderDeskParts;

  constructor(parts: OrderDeskParts) {
    this.#parts = parts;
  }

  /**
   * Checks, stores and distributes the order in `body`, which the address `client` has sent. Resolves when the order is
   * on disk.
   */
  async take(body: string, client: string): Promise<OrderReceipt | OrderRefusal> {
    const { checks, orders, statuses, steering } = this.#parts;
    const parsed = parseOrderRequest(body);
    if (!parsed.ok) return malformed(parsed.problems);
    const request = this.#refusalOfPod(parsed.value) ?? this.#checked(parsed.value);
    if ('problem' in request) return request;
    if (request.kind === 'admit') return this.#admit(request.name, client);
    const repeated = checks.repeated(request);
    if (repeated) return repeated;
    this.#parts.runtime.log.info('order taken', { ...request, client });
    orders.merge([{ ...request, version: orders.nextVersion(this.#clusterMs()) }]);
    statuses.spreadOrders();
    const error = await steering.saved;
    const warning = error === '' ? checks.obstacle(request) : `this pod could not save the order: ${error}`;
    return { changed: true, ...(warning !== undefined && { warning }) };
  }

  /** Admits a pod as a voter. This order is not stored, because the voter files record its effect. */
  #admit(name: string, client: string): OrderReceipt {
    const { mesh, runtime } = this.#parts;
    const report = mesh.report();
    if ([report, ...report.members].some(({ pod, voter }) => pod === name && voter))
      return { changed: false };
    runtime.log.info('order taken', { kind: 'admit', name, client });
    mesh.renewRoster();
    const number = report.roster.number + 1;
    return {
      changed: true,
      warning: `the roster now has number ${number}; to change its members later, set roster.number above that`,
    };
  }

  #refusalOfPod({ kind, name }: OrderRequest): OrderRefusal | undefined {
    const { config, mesh } = this.#parts;
    if (hasOperator(config)) return conflict('an operator controls this pod; leave out --url');
    if (config.role === 'witness') return { status: 503, problem: 'this is a witness; ask a proxy' };
    if (mesh.report().majorityAlive || (kind === 'cordon' && name === mesh.pod)) return undefined;
    return { status: 503, problem: 'this pod is isolated: it cannot reach a quorum' };
  }

  /** Validates a request, and returns it in the form in which it is stored, or a refusal. */
  #checked(request: OrderRequest): OrderRequest | OrderRefusal {
    if (request.kind === 'moveCalls') return this.#checkedCallMove(request.value);
    const { checks } = this.#parts;
    const problems = checks.malformed(request);
    if (problems) return malformed(problems);
    const stored = request.kind === 'cordon' ? { ...request, name: checks.cordonName(request) } : request;
    const problem = checks[request.kind](stored);
    return problem === undefined ? stored : conflict(problem);
  }

  /**
   * Validates a request to move calls. With the id of the move under way, it changes that move's pace. Without a value,
   * it cancels the move.
   */
  #checkedCallMove(value: string | undefined): OrderRequest | OrderRefusal {
    const { callMove, checks } = this.#parts;
    const { underWay } = callMove;
    const stored = (move: object): OrderRequest => ({
      kind: 'moveCalls',
      name: '',
      value: JSON.stringify(move),
    });
    if (value === undefined)
      return underWay
        ? stored({ ...underWay, ended: 'Cancelled' })
        : conflict('no move of calls is under way');
    const parsed = parseCallMove(value);
    if (!parsed.ok) return malformed(parsed.problems);
    const move = parsed.value;
    if (underWay?.id === move.id) return stored({ ...underWay, paused: move.paused, rate: move.rate });
    const problem = underWay ? 'another move is under way' : checks.moveCalls(move);
    return problem === undefined ? stored({ ...move, startedAtMs: this.#clusterMs() }) : conflict(problem);
  }

  #clusterMs(): number {
    return Math.round(this.#parts.runtime.wallMs() + this.#parts.runtime.clock.offsetMs());
  }
}

function conflict(problem: string): OrderRefusal {
  return { status: 409, problem };
}

function malformed(problems: readonly Problem[]): OrderRefusal {
  return {
    status: 400,
    problem: problems.map(({ path, message }) => `${path} ${message}`.trim()).join('; '),
  };
}
