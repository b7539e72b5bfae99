// Words a preview or a stored action from its typed fields. A kind that the catalogue lacks keeps payhub's own English sentence.
import type { Schemas, Target } from '../api/types';
import { money } from '../format';
import { firstComplete, language, named, t } from '../texts/index.svelte';

/** What a preview and a stored action have in common. */
export interface Planned {
  kind: string;
  targets?: Target[];
  effect?: string;
  typedEffect?: Schemas['Effect'];
  decision?: string;
  operation?: string;
  settle?: string;
}

interface Side { name: string; detail: string }
interface Risk { text: string; transactionId?: string }

export interface Explanation {
  outcome: string;
  notes: string[];
  caption: string;
  movements: { from: Side; to: Side; amount: string }[];
  risks: Risk[];
  technical: (string | undefined)[];
  /** An account would reject the action. */
  blocks: boolean;
}

type Movement = NonNullable<Schemas['Effect']['movements']>[number];
type Warning = NonNullable<Schemas['Effect']['warnings']>[number];

const sentence = (clause: string): string => clause.replace(/^(?!payhub)./, first => first.toUpperCase()).replace(/[^.]$/, '$&.');

function sideOf({ role, tenantId, rail, account, holder }: Schemas['EffectParty']): Side {
  const byRole = role ? named('legs.role', role) : '';
  const parts = [holder, role === 'suspense' || !account ? byRole : '', account, rail || tenantId].filter(Boolean);
  return { name: parts[0] ?? '–', detail: parts.slice(1).join(' · ') };
}

/** A booking to the journal has the sign of its row: a loss goes from the rail to the journal, and a gain the other way. */
function rowOf({ from, to, amount: { amount, currency } }: Movement): Explanation['movements'][number] {
  const isBooking = !from.role && ['charge', 'transfer', 'write-off'].includes(to.role ?? '');
  const [source, target] = isBooking && !amount.startsWith('-') ? [to, from] : [from, to];
  return { from: sideOf(source), to: sideOf(target), amount: money(isBooking ? amount.replace('-', '') : amount, currency) };
}

function riskOf(w: Warning): Risk {
  const facts = [w.count, money(w.amount?.amount, w.amount?.currency), w.reference].filter(Boolean).join(', ');
  return { text: `${named('warning', w.code)}${facts && ` (${facts})`}.`, transactionId: w.transactionId };
}

/** The kind of an operation whose name is like payout or fee:credit. */
const operationOf = (p: Planned): string => p.operation?.split(':').find(word => named('operation', word, '')) ?? '';

/** The names under which the catalogue may have an action, the most specific first. */
function namesOf(p: Planned): string[] {
  if (p.kind === 'decide') {
    const hasOperation = !!p.typedEffect?.movements?.length && !!operationOf(p); // A flow without legs has its own rules.
    if (hasOperation) return [`decide.${p.decision}.${operationOf(p)}`, `decide.${p.decision}`];
    return p.decision === 'retry' && !p.operation ? ['decide.retry'] : [];
  }
  if (p.kind === 'return' && p.decision) return []; // It moves a return from another payment, which only payhub's sentence names.
  const booking = p.targets?.[0]?.booking;
  if (booking) return [`book.${booking.kind}`];
  return [p.settle ? `${p.kind}.${p.settle}` : p.kind];
}

/** What the account system has said of the account of an assignment. */
function holderOf({ holder, accountCode }: Target): string[] {
  if (accountCode) return [t('suspense.holder.rejected', { why: named('reason', accountCode) })];
  return holder ? [t('suspense.holder', { holder })] : [];
}

function notesOf(p: Planned): string[] {
  const target = p.targets?.[0], rule = target?.booking?.rule;
  const isQueried = !p.typedEffect?.warnings?.some(w => w.code === 'cannot-be-queried' || w.code === 'not-queried');
  if (p.kind === 'assign' && target) return holderOf(target);
  if (p.kind === 'decide' && p.decision !== 'retry' && isQueried) return [t('does.decide.query')];
  return rule ? [t('rules.made', { text: rule.descriptionText, limit: rule.limit })] : [];
}

export function explain(p: Planned): Explanation {
  const { movements = [], warnings = [], attempts = [] } = p.typedEffect ?? {};
  const rows = movements.map(rowOf);
  const to = movements[0]?.to;
  const values = {
    amount: rows.map(row => row.amount).join(' + '), to: to?.holder || to?.account || '',
    account: p.targets?.[0]?.account ?? '', operation: named('operation', operationOf(p)).toLowerCase(),
  };
  const text = (prefix: string) => firstComplete(namesOf(p).flatMap(name => [`${prefix}.${name}`, `${prefix}.${name}.short`]), values);
  const isUndoing = ['release', 'reverse'].includes(operationOf(p)); // Its movement is the payment's, and not its own.
  const common = {
    caption: isUndoing ? t('payment') : text('moves') || t('effect.movements'), movements: rows,
    blocks: warnings.some(w => w.code === 'account-rejects'),
  };
  const willFail = warnings.some(w => w.code === 'account-rejects' || w.code === 'not-refundable') && p.kind !== 'assign';
  const isKnown = warnings.every(w => named('warning', w.code, ''));
  // Only payhub's own sentence has the cause of a failure, and the meaning of a warning that is new.
  if (text('does') && isKnown && !willFail) {
    const risks = [...(text('risk') ? [{ text: text('risk') }] : []), ...warnings.map(riskOf)];
    return { ...common, outcome: text('does'), notes: notesOf(p), risks, technical: [p.effect, attempts.join(', ')] };
  }
  const [first, ...lines] = (p.effect ?? '').split('\n');
  const [outcome, ...clauses] = first.split('; ').map(sentence);
  const typed = warnings.filter(w => language() !== 'en' || w.transactionId || !clauses.length).map(riskOf);
  return { ...common, outcome, notes: lines, risks: [...clauses.map(clause => ({ text: clause })), ...typed], technical: [attempts.join(', ')] };
}
