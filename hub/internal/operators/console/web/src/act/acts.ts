// What an operator can do, as calls and as commands. Each is a request that any program may send.
import { may } from '../api/access.svelte';
import { exactly } from '../api/json';
import { me } from '../api/operator.svelte';
import type { Action, Inbound, Incident, PaymentRecord, Suspense, Transfer, Variable } from '../api/types';
import type { Token } from '../flow/path';
import { written } from '../api/json';
import { amount, idOf, isEqual, nameOf, words } from '../format';
import { type Key, language, t, type Wording } from '../texts/index.svelte';
import type { Described } from '../work/item';
import { titleOf } from './effect';
import { explain, type Explanation } from './explain';

/** A question that an act asks beside the reason. */
export interface Field {
  name: string;
  label: Wording;
  /** A check is 'yes' or empty. An amount is typed in the user's language, and is a decimal text for the act. A file is in base64, and also sets the value called name. */
  kind: 'text' | 'amount' | 'number' | 'json' | 'choice' | 'check' | 'file';
  options?: { value: string; label: string }[];
  currency?: string;
  initial?: string;
  hint?: Key;
  needed?: boolean;
  /** The field is left out while this is false. */
  when?(v: Values): boolean;
}

export type Values = Record<string, string>;

/** Something that an operator can do. */
export interface Act {
  title: Wording;
  /** What it is done to, for a person. */
  subject: string;
  /** The item of work that speaks for or against it. */
  evidence?: Described;
  button: Wording;
  /** The button that closes the dialog without acting. */
  dismiss?: Key;
  danger?: boolean;
  /** The label of the reason, where that is more than a reason. */
  reason?: Key;
  path: string;
  fields: Field[];
  /** The body of the request, without the reason. */
  body(v: Values): object;
  /** The words of the same command, without the reason. */
  command(v: Values): string[];
  /** What the user must know beside the preview. */
  risks?: string[];
  /** What the action does that the act approves. */
  explanation?: Explanation;
  /** What only this browser knows. It is shown with the result, unless the action has failed. */
  secret?: { value: string; advice: string };
  /** It replaces the access rule of the path. */
  isPermitted?: boolean;
  /** What happens, where payhub gives no preview of it. */
  effect?: Wording;
  /** Sends a request that starts no action, and so has no reason, preview or record. */
  send?(body: object): Promise<unknown>;
}

const enc = encodeURIComponent;
export const given = (o: Record<string, string | undefined>) => Object.fromEntries(Object.entries(o).filter(([, v]) => v));
export const options = (o: Record<string, string | undefined>) => Object.entries(given(o)).flatMap(([k, v]) => ['--' + k, v!]);
const money = (x: Transfer) => `${amount(x.amount, x.currency)} ${x.currency}, ${nameOf(x, 'payer')} → ${nameOf(x, 'payee')}`;

export const retry = (x: Transfer): Act => ({
  title: 'act.retry.title', subject: money(x), button: 'act.retry', path: `/api/v1/transfers/${enc(idOf(x))}/retry`, fields: [],
  body: () => ({}), command: () => ['payment', 'retry', idOf(x)],
});

/** The name of the operation that a provider is still working on, unless the payment is in doubt. */
export function pendingOperation(x: Transfer): string | undefined {
  if (x.state === 'IN_DOUBT') return undefined;
  return x.details?.movements?.find(m => m.state === 'pending')?.key.slice(x.transactionId.length + 1);
}

const decisions = (x: Transfer): ('retry' | 'done' | 'rejected' | 'resend')[] =>
  x.details?.movements?.some(m => m.resendable) ? ['retry', 'done', 'rejected', 'resend'] : ['retry', 'done', 'rejected'];

/** A payment whose operation has no outcome, in the words of the list of work. */
function doubtOf(x: Transfer): Described | undefined {
  const open = x.details?.movements?.findLast(m => m.state === 'open' || m.state === 'pending');
  const facts = { place: open?.rail || open?.tenantId, operation: open?.operation, report: open?.reason, payerName: nameOf(x, 'payer'), payeeName: nameOf(x, 'payee') };
  const cause = x.state === 'IN_DOUBT' ? x.details?.summary?.reasonCode : 'OUTCOME_UNKNOWN';
  return open && { kind: 'doubts', cause, summary: money(x), amounts: [{ amount: x.amount, currency: x.currency }], facts };
}

export const decide = (x: Transfer, operation = pendingOperation(x)): Act => ({
  title: 'act.decide.title', subject: doubtOf(x) ? '' : money(x), evidence: doubtOf(x), button: 'act.decide', path: `/api/v1/transfers/${enc(idOf(x))}/decide`,
  fields: [
    { name: 'decision', label: 'act.decide.what', kind: 'choice', initial: 'retry', options: decisions(x).map(value => ({ value, label: t(`act.decide.${value}`) })) },
    { name: 'reference', label: 'act.decide.reference', kind: 'text' },
  ],
  body: v => ({ decision: v.decision, ...given({ operation, reference: v.reference }) }),
  command: v => ['payment', 'decide', idOf(x), v.decision, ...options({ operation, reference: v.reference })],
});

export const refund = (x: Transfer, record: PaymentRecord): Act => ({
  title: 'act.refund.title', subject: money(x), button: 'act.refund', path: `/api/v1/transfers/${enc(idOf(x))}/refund`,
  fields: [
    { name: 'amount', label: 'act.refund.amount', kind: 'amount', currency: x.currency, initial: record.refundable, hint: 'act.refund.hint', needed: true },
    { name: 'returnFees', label: 'act.refund.fees', kind: 'check', when: () => !!x.details?.legs?.some(l => l.role === 'fee') },
  ],
  body: v => ({ ...(!isEqual(v.amount, x.amount) && { amount: { amount: v.amount, currency: x.currency } }), ...(v.returnFees && { returnFees: true }) }),
  command: v => [
    'payment', 'refund', idOf(x), ...(isEqual(v.amount, x.amount) ? [] : options({ amount: v.amount, currency: x.currency })),
    ...(v.returnFees ? ['--return-fees'] : []),
  ],
});

/** Assigns what a payment still has in suspense, or a part of it. */
export function assign(x: Transfer, held: Suspense): Act {
  const part = (typed: string): string | undefined => (isEqual(typed, held.remaining.amount) ? undefined : typed);
  return {
    title: 'suspense.assign.title', subject: money(x), button: 'suspense.assign', path: `/api/v1/transfers/${enc(idOf(x))}/assign`,
    fields: [
      { name: 'account', label: 'legs.account', kind: 'text', needed: true },
      { name: 'amount', label: 'payment.amount', kind: 'amount', currency: held.remaining.currency, initial: held.remaining.amount, needed: true },
    ],
    body: v => ({ account: v.account.trim(), amount: part(v.amount) }),
    command: v => ['payment', 'assign', idOf(x), '--account', v.account.trim(), ...options({ amount: part(v.amount) })],
  };
}

/** Refunds what a payment still has in suspense. */
export function sendBack(x: Transfer, held: Suspense): Act {
  const rest = held.exits.length ? held.remaining : undefined;
  return {
    title: 'act.refund.title', subject: money(x), button: 'act.refund', path: `/api/v1/transfers/${enc(idOf(x))}/refund`, fields: [],
    body: () => ({ amount: rest }), command: () => ['payment', 'refund', idOf(x), ...options({ ...rest })],
  };
}

export const cancel = (instance: string, subject: string, button: 'act.cancel' | 'act.cancel.payment' | 'act.cancel.batch' = 'act.cancel'): Act => ({
  title: `${button}.title`, subject, button, dismiss: 'act.cancel.keep', danger: true, path: `/api/v1/instances/${enc(instance)}/cancel`, fields: [],
  body: () => ({}), command: () => ['instance', 'cancel', instance],
});

export const resolve = (i: Incident): Act => ({
  title: 'act.incident.title', subject: language() === 'en' ? `${i.elementId}: ${i.errorMessage}` : words(i.elementId), button: 'act.incident', path: `/api/v1/incidents/${enc(i.incidentKey)}/resolve`,
  fields: [
    ...(i.jobKey ? [{ name: 'retries', label: 'act.retries', kind: 'number', initial: '3', needed: true } as Field] : []),
    { name: 'variables', label: 'act.variables', kind: 'json', hint: 'act.variables.hint' },
  ],
  body: v => ({ ...(v.retries && { retries: Number(v.retries) }), ...(v.variables && { variables: exactly(v.variables) }) }),
  command: v => ['incident', 'resolve', i.incidentKey, ...options({ retries: v.retries === '3' ? '' : v.retries, vars: v.variables })],
});

/** All open incidents with the cause of one. */
export const resolveAlike = (i: Incident): Act => ({
  title: 'act.alike.title', subject: `${i.processDefinitionId}, ${i.elementId}: ${i.errorType}`, button: 'act.alike', path: '/api/v1/incidents/resolve', fields: [],
  body: () => ({ filter: { processDefinitionId: i.processDefinitionId, elementId: i.elementId, errorType: i.errorType } }),
  command: () => ['incident', 'resolve-all', ...options({ process: i.processDefinitionId, element: i.elementId, 'error-type': i.errorType })],
});

export const change = (instance: string, v: Variable): Act => ({
  title: 'act.change.title', subject: v.name, button: 'act.change', path: `/api/v1/instances/${enc(instance)}/variables`,
  fields: [{ name: 'value', label: 'act.change.value', kind: 'json', initial: written(v.value), needed: true }],
  body: w => ({ variables: { [v.name]: exactly(w.value) }, ...(v.scopeKey && v.scopeKey !== instance && { elementInstanceKey: v.scopeKey }) }),
  command: w => ['instance', 'set-variables', v.scopeKey || instance, '--vars', `{${JSON.stringify(v.name)}: ${w.value}}`],
});

export const move = (instance: string, token: Token, to: string, subject: string): Act => ({
  title: 'act.move.title', subject, button: 'act.move', path: `/api/v1/instances/${enc(instance)}/move`,
  fields: [{ name: 'settled', label: 'act.move.settled', kind: 'check' }],
  body: v => ({ to, elementInstanceKey: token.key, ...(v.settled && { settled: true }) }),
  command: v => ['instance', 'move', instance, '--to', to, '--token', token.key, ...(v.settled ? ['--settled'] : [])],
});

/** Approves or rejects an action. Its requester cannot approve it, and may withdraw it. */
export function answer(a: Action, yes: boolean): Act {
  const { id, by, reason, tenantId } = a.action, verb = yes ? 'approve' : 'refuse';
  const mayApprove = may(`POST /api/v1/actions/${enc(id)}/approve`, [tenantId]), isOwn = by === me();
  return {
    title: `act.${verb}.title`, subject: `${titleOf(a)}\n${t('action.requested', { by, reason })}`, button: `act.${verb}`, danger: !yes,
    path: `/api/v1/actions/${enc(id)}/${verb}`, fields: [], body: () => ({}), command: () => ['action', verb, id],
    effect: `act.${verb}.effect`, explanation: yes ? explain(a.action) : undefined, isPermitted: yes ? mayApprove && !isOwn : mayApprove || isOwn,
  };
}

/** How a message in the exception queue can be resolved. */
export const queueActs = ['attach', 'compensate', 'refund', 'dismiss'] as const;

export const resolveMessage = (m: Inbound, what: (typeof queueActs)[number], target = ''): Act => ({
  title: `queue.${what}.title`, subject: `${m.name} ${m.source}`, button: `queue.${what}`, danger: what === 'dismiss',
  path: `/api/v1/inbox/${enc(m.key)}/${what}`,
  fields: what === 'attach' ? [
    { name: 'target', label: 'queue.target', kind: 'text', initial: target, needed: true, hint: 'queue.target.hint' },
    { name: 'name', label: 'queue.name', kind: 'text' },
  ] : [],
  body: v => given({ target: v.target, name: v.name }),
  command: v => ['inbox', what, m.key, ...options({ target: v.target, name: v.name })],
});
