import type { Address } from '../api/batches';

/** An address on one line. */
export const addressLine = (a: Address): string =>
  [[a.street, a.building], [a.postCode, a.town], [a.region], [a.country]].map(part => part.filter(Boolean).join(' ')).filter(Boolean).join(', ');
