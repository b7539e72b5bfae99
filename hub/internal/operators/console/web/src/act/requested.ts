// Words the deciding facts that are in the fields of a request, and not in its effect.
import type { DayFigures } from '../api/finance';
import { count, duration, money, place, some, timestamp } from '../format';
import { named, textsOf } from '../texts/index.svelte';
import type { Planned } from './explain';

const say = textsOf({
  'key.pays': '{client} can pay from and read {scope} with the key {id}, until {expires}.',
  'key.reads': '{client} can only read {scope} with the key {id}, until {expires}.',
  'key.all': 'every account of {tenant}',
  'key.some': 'the listed accounts of {tenant}',
  'key.accounts': 'Accounts: {accounts}',
  'key.overlap': 'Its earlier keys expire {time} after the approval.',
  'key.revoked': 'The key stops working. Unless its client has another valid key, its webhooks are disabled. Its waiting payments continue until they are stopped.',
  'day': 'The figures of {date} are fixed, and later changes become adjustments.',
  'day.breaks': 'Open breaks: {n}.',
  'day.differs': '{place}: the position differs from the statement by {amount}.',
  'day.unreconciled': '{place}: no statement was reconciled.',
  'decision': 'Decision: {value}',
  'assignee': 'New owner: {value}',
  'address': 'New address: {value}',
  'attributes': 'New attributes: {value}',
  'currency': 'Currency: {value}',
}, {
  'key.pays': '{client} peut débiter et consulter {scope} avec la clé {id}, jusqu’au {expires}.',
  'key.reads': '{client} peut seulement consulter {scope} avec la clé {id}, jusqu’au {expires}.',
  'key.all': 'tous les comptes de {tenant}',
  'key.some': 'les comptes indiqués de {tenant}',
  'key.accounts': 'Comptes : {accounts}',
  'key.overlap': 'Ses clés précédentes expirent {time} après l’approbation.',
  'key.revoked': 'La clé ne fonctionne plus. Si son client n’a pas d’autre clé valable, ses webhooks sont désactivés. Ses paiements en attente continuent jusqu’à leur arrêt.',
  'day': 'Les chiffres du {date} sont figés. Les changements ultérieurs seront des ajustements.',
  'day.breaks': 'Écarts ouverts : {n}.',
  'day.differs': '{place} : la position diffère du relevé de {amount}.',
  'day.unreconciled': '{place} : aucun relevé n’a été rapproché.',
  'decision': 'Décision : {value}',
  'assignee': 'Nouveau responsable : {value}',
  'address': 'Nouvelle adresse : {value}',
  'attributes': 'Nouveaux attributs : {value}',
  'currency': 'Devise : {value}',
});

/** With an outcome, it says all that payhub's own sentence does. */
export interface Requested { outcome?: string; notes: string[]; risks?: string[] }

/** The variables of an action that issues or rotates a key. */
interface NewKey {
  tenantId: string; client: string; id: string; account?: string[]; readOnly?: boolean; expires: string; ends?: string[]; overlapSeconds?: number;
}

function ofKey({ tenantId: tenant, client, id, account = [], readOnly, expires, ends = [], overlapSeconds = 0 }: NewKey): Requested {
  const scope = say(account.length ? 'key.some' : 'key.all', { tenant });
  return {
    outcome: say(readOnly ? 'key.reads' : 'key.pays', { client, scope, id, expires: timestamp(Date.parse(expires)) }),
    notes: [
      ...(account.length ? [say('key.accounts', { accounts: account.join(', ') })] : []),
      ...(ends.length ? [say('key.overlap', { time: duration(1000 * overlapSeconds) })] : []),
    ],
  };
}

function ofDay({ date, openBreaks, positions, withoutStatement }: DayFigures): Requested {
  const differences = positions.filter(p => some(p.difference))
    .map(p => say('day.differs', { place: place(p.place), amount: money(p.difference, p.currency) }));
  return {
    outcome: say('day', { date }), notes: [say('day.breaks', { n: count(openBreaks) })],
    risks: [...differences, ...withoutStatement.map(rail => say('day.unreconciled', { place: place(rail) }))],
  };
}

interface Attributes { accountAttributes?: Record<string, string> }

const attributesOf = (v?: Attributes) => Object.entries(v?.accountAttributes ?? {}).map(pair => pair.join('=')).join(', ');

/** A preview has few of these fields. Its user has just typed them. */
export function requestedOf(p: Planned): Requested {
  const note = (label: Parameters<typeof say>[0], value?: string) => ({ notes: value ? [say(label, { value })] : [] });
  switch (p.kind) {
    case 'issue-key': case 'rotate-key': return p.variables ? ofKey(p.variables as NewKey) : { notes: [] };
    case 'revoke-key': return { outcome: say('key.revoked'), notes: [] };
    case 'sign-day': return p.dayClose ? ofDay(p.dayClose as DayFigures) : { notes: [] };
    case 'decide-submission': return note('decision', p.decision && named('offer', `submissions.decide-submission:${p.decision}`, p.decision));
    case 'assign-break': return note('assignee', p.assignee);
    case 'confirm-move': return note('address', p.reference);
    case 'open-account': return note('currency', p.newAccount?.currency);
    case 'set-attributes': return note('attributes', attributesOf(p.variables as Attributes | undefined));
    default: return { notes: [] };
  }
}
