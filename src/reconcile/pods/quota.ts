/** Whether the API server's reason for rejecting a pod is an exhausted ResourceQuota. */
export function isOverQuota(why: string): boolean {
  return why.includes('exceeded quota');
}
