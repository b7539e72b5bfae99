// Issuing, rotating, revoking and stopping API keys. The browser makes each secret, and payhub gets only its hash.
import type { Schemas } from '../api/types';
import { part } from '../route.svelte';
import { say } from '../texts/keys';
import { type Act, options, type Values } from './acts';

export type ClientKey = Schemas['ClientKey'];

export interface NewKey { secret: string; id: string; sha256: string }

const base32 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';
const randomText = (length: number): string => Array.from(crypto.getRandomValues(new Uint8Array(length)), b => base32[b % 32]).join('');

/** It needs a page that came over TLS or from this machine. */
export async function newKey(): Promise<NewKey> {
  const id = `phk_${randomText(8).toLowerCase()}`, secret = `${id}_${randomText(26)}`;
  const hash = new Uint8Array(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(secret)));
  return { secret, id, sha256: Array.from(hash, b => b.toString(16).padStart(2, '0')).join('') };
}

export const pathOf = (tenant: string, key: string, verb: string): string => `/api/v1/api-keys/${part(tenant)}/${part(key)}/${verb}`;

const accountsOf = (v: Values): string[] => v.accounts.split(/[\s,]+/).filter(Boolean);
const days = () => ({ name: 'days', label: { text: say('days') }, kind: 'number', initial: '90', needed: true } as const);

/** A text that is no number must not become the default. */
const numberOf = (text: string): number | string => (/^\d+$/.test(text.trim()) ? Number(text) : text);

export const issue = (tenant: string, client: string, { id, sha256, secret }: NewKey): Act => ({
  secret: { value: secret, advice: say('secret') },
  title: { text: say('issue.title') }, button: { text: say('issue') }, subject: `${tenant} / ${client}`,
  path: pathOf(tenant, client, 'issue'),
  fields: [
    { name: 'accounts', label: { text: say('accounts.field') }, kind: 'text' },
    { name: 'readOnly', label: { text: say('readOnly') }, kind: 'check' },
    days(),
  ],
  body: v => ({ id, sha256, days: numberOf(v.days), readOnly: !!v.readOnly, accounts: accountsOf(v).length ? accountsOf(v) : undefined }),
  command: v => [
    'apikey', 'create', client, ...options({ tenant, account: accountsOf(v).join(), expires: `${24 * Number(v.days)}h` }),
    ...(v.readOnly ? ['--read-only'] : []),
  ],
});

export const rotate = ({ tenantId: tenant, client }: ClientKey, { id, sha256, secret }: NewKey): Act => ({
  secret: { value: secret, advice: say('secret') },
  title: { text: say('rotate.title') }, button: { text: say('rotate') }, subject: `${tenant} / ${client}`,
  path: pathOf(tenant, client, 'rotate'),
  fields: [days(), { name: 'overlap', label: { text: say('overlap') }, kind: 'number', initial: '24', needed: true }],
  body: v => ({ id, sha256, days: numberOf(v.days), overlapSeconds: /^\d+$/.test(v.overlap) ? 3600 * Number(v.overlap) : v.overlap }),
  command: v => ['apikey', 'rotate', client, ...options({ tenant, expires: `${24 * Number(v.days)}h`, overlap: `${v.overlap}h` })],
});

export const revoke = ({ tenantId: tenant, client, id }: ClientKey): Act => ({
  title: { text: say('revoke.title') }, button: { text: say('revoke') }, subject: `${tenant} / ${client}`, danger: true,
  path: pathOf(tenant, id, 'revoke'), fields: [], body: () => ({}), command: () => ['apikey', 'revoke', id, '--tenant', tenant],
});

export const stop = (tenant: string, client: string): Act => ({
  title: { text: say('stop.title') }, button: { text: say('stop') }, subject: `${tenant} / ${client}`, danger: true,
  path: pathOf(tenant, client, 'stop'), fields: [], body: () => ({}), command: () => ['apikey', 'stop', client, '--tenant', tenant],
});
