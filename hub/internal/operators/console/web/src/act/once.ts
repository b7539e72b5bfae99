/** An id that nobody else has; randomUUID exists only where a page came over TLS or from this machine. */
export function once(): string {
  if (crypto.randomUUID) return crypto.randomUUID();
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), b => b.toString(16).padStart(2, '0')).join('');
}
