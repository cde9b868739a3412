/**
 * Wraps a simulated object that stands in for one of another class, such as the mesh. V8 would otherwise compile the
 * callers for its shape and its methods, and discard that code when the real pod runs it. It does not specialize code
 * for a Proxy, or for a method that is a new function each time.
 */
export function standIn<Simulated extends object>(simulated: Simulated): Simulated {
  return new Proxy(simulated, {
    get: (target, name): unknown => {
      const member: unknown = Reflect.get(target, name);
      return typeof member === 'function' ? member.bind(target) : member;
    },
  });
}
