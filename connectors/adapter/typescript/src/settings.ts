import { readFileSync } from 'node:fs';
import type { ServerOptions } from 'node:https';

export interface Address {
  host: string;
  port: number;
}

/** Where the contract is served, how the hub is authenticated, and what bounds a request. */
export interface Settings {
  listen: Address;
  https?: ServerOptions;
  oauth?: Record<'OAUTH_JWKS_URL' | 'OAUTH_ISSUER' | 'OAUTH_AUDIENCE', string>;
  maxRequests: number;
  timeoutMs: number;
}

/** Returns environment variables that go together, or undefined if none is set. */
export function variables<Name extends string>(...names: Name[]): Record<Name, string> | undefined {
  const missing = names.filter((name) => !process.env[name]);
  if (missing.length === names.length) return undefined;
  if (missing[0]) throw new Error(`${missing[0]} is not set, and ${names.join(', ')} go together`);
  return process.env as Record<Name, string>;
}

export function address(name: string): Address | undefined {
  const text = process.env[name];
  if (!text) return undefined;
  const [, host, port] = /^\[?(.+?)\]?:(\d+)$/.exec(text) ?? [];
  if (!host) throw new Error(`${name} must be an address such as 127.0.0.1:9200`);
  return { host, port: Number(port) };
}

function count(name: string, fallback: number): number {
  const text = process.env[name];
  if (!text) return fallback;
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`${name} must be a whole number above 0`);
  return Number(text);
}

function readTls(): ServerOptions | undefined {
  const files = variables('TLS_CERT', 'TLS_KEY');
  const clientCa = process.env.TLS_CLIENT_CA;
  if (clientCa && !files) throw new Error('TLS_CLIENT_CA needs TLS_CERT and TLS_KEY');
  if (!files) return undefined;
  const own = { cert: readFileSync(files.TLS_CERT), key: readFileSync(files.TLS_KEY) };
  return clientCa ? { ...own, ca: readFileSync(clientCa), requestCert: true, rejectUnauthorized: true } : own;
}

/** Reads the settings, and rejects those with which anyone on the network could move money. */
export function readSettings(defaultPort: number): Settings {
  const listen = address('LISTEN') ?? { host: '127.0.0.1', port: defaultPort };
  const https = readTls();
  const oauth = variables('OAUTH_JWKS_URL', 'OAUTH_ISSUER', 'OAUTH_AUDIENCE');
  const isLoopback = /^(localhost|::1|127(\.\d+){3})$/.test(listen.host);
  if (!isLoopback && !https?.requestCert && !oauth) {
    throw new Error('LISTEN is not a loopback address, so set TLS_CLIENT_CA or OAUTH_JWKS_URL');
  }
  const timeoutMs = 1000 * count('TIMEOUT_SECONDS', 120);
  return { listen, https, oauth, timeoutMs, maxRequests: count('MAX_REQUESTS', 256) };
}
