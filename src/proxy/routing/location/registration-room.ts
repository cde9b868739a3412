import type { MemoryAccount, MemoryBudget } from '../../../runtime/memory-budget.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { Binding, NewBinding } from './binding.ts';
import { isListed } from './listed-contact.ts';
import type { Registrations } from './registrations.ts';

/** Maximum number of phones of one account. */
const MAX_PHONES = 50;
/** Maximum number of phones of all accounts that differ only in case. They are searched together. */
const MAX_SIMILAR_PHONES = 200;
/** REGISTERs that are open when a limit is reached may exceed it by this factor. */
const OPEN_FACTOR = 1.1;

/** The limit that a new phone would exceed. */
export type RegistrationLimit = 'phone_limit' | 'registration_limit';

export interface RegistrationRoomParts {
  readonly config: ProxyConfig;
  readonly memory: MemoryBudget;
  readonly registrations: Registrations;
}

/** The room that this pod has for bindings. */
export class RegistrationRoom {
  readonly #registrations: Registrations;
  readonly #config: Pick<ProxyConfig, 'limits'>;
  readonly #memory: MemoryAccount;

  constructor({ config, memory, registrations }: RegistrationRoomParts) {
    this.#registrations = registrations;
    this.#config = config;
    this.#memory = memory.open('registrations', () => registrations.bytes);
  }

  /** The limit that leaves no room for another phone of an account, even if it is raised by `factor`; undefined if there is room. */
  limitFor(account: string, factor = 1): RegistrationLimit | undefined {
    const registrations = this.#registrations;
    if (!this.hasMemory(factor) || registrations.size >= factor * this.#config.limits.registrations)
      return 'registration_limit';
    const isFull =
      registrations.ofAccount(account).length >= factor * MAX_PHONES ||
      registrations.ofAor(account.toLowerCase()).length >= factor * MAX_SIMILAR_PHONES;
    return isFull ? 'phone_limit' : undefined;
  }

  hasMemory(factor = 1): boolean {
    return this.#memory.hasRoom(factor);
  }

  /** The limit that leaves no room for a binding which a registrar has accepted, and which replaces `ended`. */
  limitForAccepted(binding: NewBinding, ended: readonly Binding[]): RegistrationLimit | undefined {
    const [replaced] = ended;
    if (replaced === undefined) return this.limitFor(binding.account, OPEN_FACTOR);
    const isLarger = this.#registrations.bytesOf(binding) > this.#registrations.bytesOf(replaced);
    return isLarger && !this.hasMemory(OPEN_FACTOR) ? 'registration_limit' : undefined;
  }
}

/**
 * Among the `others` of an account, oldest first, those that the registrar has dropped (RFC 3261 §10.3, step 8) or that have to make room
 * for a phone. Many registrars list only the Contact of the request, so a binding that is not `listed` stays, unless it is a former one of
 * that phone or the account is full.
 */
export function displaced(
  others: readonly Binding[],
  listed: readonly string[],
  isFormer: (binding: Binding) => boolean,
): Binding[] {
  const isUnlisted = ({ contact, id }: Binding): boolean => !isListed(listed, contact, id);
  const dropped = others.filter((each) => isFormer(each) && isUnlisted(each));
  if (dropped.length > 0 || others.length + 1 < MAX_PHONES) return dropped;
  const oldest = others.find(isUnlisted) ?? (others.length < MAX_PHONES ? undefined : others.find(isFormer));
  return oldest ? [oldest] : [];
}
