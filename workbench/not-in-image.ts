// Replaces the imitated Kubernetes and the demos in the container image (scripts/bundle-program.mjs).

function refuse(): never {
  throw new Error('this command is not in the container image; run it from the npm package or from a clone');
}

export { refuse as runDemo, refuse as runLocal, refuse as signalPods };

/** No `rehome local` runs in the image. */
export function runningKubeconfig(): undefined {
  return undefined;
}
