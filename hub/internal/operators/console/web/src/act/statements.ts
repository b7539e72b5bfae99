// Accepting a held statement, and taking a stored one out of the reconciliation.
import { at, type Run } from '../api/reconciliations';
import type { Act } from './acts';

export const changeStatement = (r: Run, what: 'withdraw' | 'accept'): Act => ({
  title: `statement.${what}`, subject: [r.statement?.name, r.tenantId, r.date].filter(Boolean).join(', '), button: `statement.${what}`,
  danger: what === 'withdraw', path: `${at(r.id)}/${what}`, fields: [], body: () => ({}), command: () => ['statement', what, r.id],
});
