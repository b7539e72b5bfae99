// Reasons in the user's language. They are chosen by codes; the server's own sentences are shown only as technical details.
import type { Inbound } from './api/types';
import { named, t } from './texts/index.svelte';

/** The text of a code, or an empty one without a code. A flow may have codes of its own. */
export const reasonOf = (code?: string): string => (code ? named('reason', code, t('reason.unlisted', { code })) : '');

/** Why a message is where it is. The hub's own exceptions are known by their names. */
export const exceptionOf = (m: Inbound): string => named('exception', m.name, named('exception', m.outcome, ''));
