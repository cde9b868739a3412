import type { NewBinding } from './binding.ts';

/** Memory of a binding on its owner, besides the strings that are counted: its objects, and its entries in the tables and the mesh. */
const OWNED_BYTES = 1_300;
/** Memory of a standby's copy, besides those strings. */
const COPY_BYTES = 600;

/** Estimated memory of a binding and its copies. A pod holds about as many copies for others as they hold for it. */
export function bindingBytes(binding: NewBinding, copies: number): number {
  const { accepted, account, aor, callId, contact, phone } = binding;
  const names = account.length + aor.length + callId.length + contact.length + phone.length;
  const text = names + (accepted ? accepted.proof.length + accepted.response.length : 0);
  return OWNED_BYTES + text + copies * (COPY_BYTES + text);
}
