/** The built-in flows that support payments and are not a business transaction themselves. */
export const internalFlows = new Set([
  'account-note', 'account-validation', 'batch-news', 'batch-part', 'batch-payers', 'callback-delivery', 'fee-credit', 'hold-check',
  'hold-reaper', 'inbound-message', 'late-booking', 'late-collection', 'late-reversal', 'operator-action', 'party-registration',
  'payment-checks', 'payment-hooks', 'payment-notification', 'payment-settlement', 'resolve-outcome',
  'mojaloop-authorization', 'mojaloop-exchange-rate', 'mojaloop-exchange-reserve', 'mojaloop-late-credit', 'mojaloop-parties-registration',
  'mojaloop-party', 'mojaloop-party-holder', 'mojaloop-party-lookup', 'mojaloop-party-registration', 'mojaloop-party-removal',
  'mojaloop-password-entry', 'mojaloop-payment-followed', 'mojaloop-quote',
]);
