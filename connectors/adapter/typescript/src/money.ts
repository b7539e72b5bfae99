import type { Amount } from './generated/rail.js';

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** Parses a provider's JSON, and returns each number as its string. JSON.parse would round an amount or a long id. */
export function parseJson(text: string): unknown {
  JSON.parse(text); // Quotes must not make a malformed number valid.
  return JSON.parse(text.replace(STRING_OR_NUMBER, (token) => (token.startsWith('"') ? token : `"${token}"`)));
}

/** Returns an amount in major units. A cast of a provider's JSON can hide a number, so this checks at run time. */
export function money(amount: string, currency: string): Amount {
  if (typeof (amount as unknown) !== 'string') {
    throw new TypeError("money must be a string: read the provider's JSON with parseJson");
  }
  return { amount, currency };
}
