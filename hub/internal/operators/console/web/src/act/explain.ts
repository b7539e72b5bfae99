// Words a preview or a stored action from its typed fields. In English, a kind without a text keeps payhub's own sentence.
import type { Action, Fact, Schemas, Target } from '../api/types';
import { nextStepOf, sentenceOf } from '../facts';
import { money, sumOf } from '../format';
import { firstComplete, language, named, t } from '../texts/index.svelte';
import { requestedOf } from './requested';

/** What a preview and a stored action have in common. */
export interface Planned extends Partial<Pick<Action['action'], 'at' | 'dayClose' | 'assignee' | 'reference' | 'newAccount'>> {
  kind: string;
  targets?: Target[];
  effect?: string;
  typedEffect?: Schemas['Effect'];
  decision?: string;
  operation?: string;
  settle?: string;
  variables?: unknown;
}

interface Side { name: string; detail: string }
interface Risk { text: string; transactionId?: string }

export interface Explanation {
  outcome: string;
  notes: string[];
  caption: string;
  movements: { from: Side; to: Side; amount: string }[];
  /** The sum of the rows, if they have a fee. */
  total: string;
  risks: Risk[];
  technical: (string | undefined)[];
  /** An account would reject the action. */
  blocks: boolean;
}

type Movement = Schemas['EffectMovement'];
type Warning = NonNullable<Schemas['Effect']['warnings']>[number];

const sentence = (clause: string): string => clause.replace(/^(?!payhub)./, first => first.toUpperCase()).replace(/[^.]$/, '$&.');

function sideOf({ role, tenantId, rail, account, holder }: Schemas['EffectParty']): Side {
  const byRole = role ? named('legs.role', role) : '';
  const parts = [holder, role === 'suspense' || role === 'fee' || !account ? byRole : '', account, rail || tenantId].filter(Boolean);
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
    return p.decision === 'retry' && !p.operation ? ['decide.retry'] : ['decide'];
  }
  if (p.kind === 'return' && p.decision) return ['return.relink'];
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

/** Only payhub's own English sentence has the cause of a failure without a fact, and the meaning of a warning that is new. */
function needsServersSentence(p: Planned): boolean {
  const { warnings = [], failure } = p.typedEffect ?? {};
  const willFail = warnings.some(w => w.code === 'account-rejects' || w.code === 'not-refundable') && p.kind !== 'assign';
  return willFail && failure?.code !== 'lacks-funds' || warnings.some(w => !named('warning', w.code, ''));
}

export function explain(p: Planned): Explanation {
  const { movements = [], fees = [], warnings = [], attempts = [], notes = [], failure } = p.typedEffect ?? {};
  const to = movements[0]?.to;
  const values = {
    amount: sumOf(movements.map(m => ({ ...m.amount, amount: m.amount.amount.replace('-', '') }))), to: to?.holder || to?.account || '',
    account: p.targets?.[0]?.account ?? '', operation: named('operation', operationOf(p)).toLowerCase(),
  };
  const forms = (prefix: string) => namesOf(p).flatMap(name => ['', '.short', '.shorter'].map(form => `${prefix}.${name}${form}`));
  const text = (prefix: string) => firstComplete(forms(prefix), values);
  const isUndoing = ['release', 'reverse'].includes(operationOf(p)); // Its movement is the payment's, and not its own.
  const common = {
    caption: isUndoing ? t('payment') : text('moves') || t('effect.movements'), movements: [...movements, ...fees].map(rowOf),
    total: fees.length ? sumOf([...movements, ...fees].map(m => m.amount)) : '',
    blocks: !!failure || warnings.some(w => w.code === 'account-rejects'),
  };
  const requested = requestedOf(p), does = requested.outcome ?? text('does');
  if (language() === 'en' && (!does || needsServersSentence(p))) {
    const [first, ...lines] = (p.effect ?? '').split('\n');
    const [outcome, ...clauses] = first.split('; ').map(sentence);
    const typed = warnings.filter(w => w.transactionId || !clauses.length).map(riskOf);
    if (p.at && notes.some(note => note.accountBalance)) lines.push(t('effect.balances.requested'));
    return { ...common, outcome, notes: lines, risks: [...clauses.map(clause => ({ text: clause })), ...typed], technical: [attempts.join(', ')] };
  }
  const isRisk = (note: Fact) => note.code === 'payer-short' || note.code === 'funds-unchecked';
  // Only a stored action has a time. Its balances are as old as that.
  const worded = (note: Fact) => p.at && sentenceOf({ ...note, code: `${note.code}.requested` }) || sentenceOf(note);
  const risks = [text('risk'), ...requested.risks ?? [], ...notes.filter(isRisk).map(worded)].filter(Boolean).map(risk => ({ text: risk }));
  return {
    ...common, outcome: failure && sentenceOf(failure) || does || named('action.kind', p.kind) + '.',
    notes: [failure ? nextStepOf(failure) : '', ...requested.notes, ...notesOf(p), ...notes.filter(note => !isRisk(note)).map(worded)]
      .filter(Boolean),
    risks: [...risks, ...warnings.map(riskOf)], technical: [p.effect, attempts.join(', ')],
  };
}

/** An action that has ended is shown without what its accounts had at the request, and what they were expected to pay. */
export function withoutForecasts(p: Planned): Planned {
  const notes = p.typedEffect?.notes?.filter(note => !note.accountBalance && note.code !== 'payer-debited');
  return { ...p, typedEffect: { ...p.typedEffect, notes, failure: undefined } };
}
