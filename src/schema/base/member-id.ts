const UID_DIGITS = 8;

/** Id of a pod in the mesh. The uid makes it unique: a new pod can have the name of an old one. */
export function memberId(podName: string, podUid: string): string {
  return `${podName}.${podUid.slice(0, UID_DIGITS)}`;
}

/** The name of the pod in a member id; without a uid, the id itself. */
export function podNameOf(member: string): string {
  const dot = member.lastIndexOf('.');
  return dot < 0 ? member : member.slice(0, dot);
}

/** Whether a string that names a pod or a media relay names a pod; relays are given as host:port. */
export function isPodName(text: string): boolean {
  return !text.includes(':');
}
