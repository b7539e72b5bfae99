// Reads an amount as a user types it, in the form of the console's language. It never guesses between two readings.
import { amount, decimals } from './format';
import { language, t } from './texts/index.svelte';

/** value is a decimal text for the API. It is missing if there is a problem, or if nothing was typed. */
export interface Read { value?: string; problem?: string }

const forms = {
  en: /^(\d+|\d{1,3}(?:,\d{3})+|\d{1,3}(?: \d{3})+)(?:\.(\d+))?$/,
  fr: /^(\d+|\d{1,3}(?: \d{3})+)(?:[,.](\d+))?$/, // A keypad has a point, which French does not use for thousands.
};

/** Without a currency, an amount has at most two decimals. */
export function readAmount(input: string, currency = ''): Read {
  const typed = input.trim();
  if (!typed) return {};
  const unit = typed.toUpperCase().endsWith(currency.toUpperCase()) ? currency.length : 0; // as the console shows it
  const text = typed.slice(0, typed.length - unit).trim().replace(/\s/g, ' ');
  const most = decimals(currency.toUpperCase());
  const [, whole, fraction = ''] = forms[language()].exec(text) ?? [];
  const hasThreeDecimals = fraction.length === 3 && most < 3; // That is how the other language writes thousands.
  if (whole !== undefined && !hasThreeDecimals && fraction.replace(/0+$/, '').length <= most) {
    const kept = fraction.slice(0, most);
    return { value: whole.replace(/\D/g, '') + (kept && '.' + kept) };
  }
  const [, before, after] = /^([1-9]\d{0,2})[,.](\d{1,3})$/.exec(text) ?? [];
  const smaller = after?.replace(/0+$/, '');
  if (before && (whole === undefined || hasThreeDecimals)) {
    const shown = (decimal: string) => amount(decimal, undefined);
    const small = smaller.length > most ? '' : shown(`${before}.${after.slice(0, most)}`);
    if (small) return { problem: t('amount.ambiguous', { typed, small, large: shown(before + after) }) };
  }
  const example = amount('1250', currency.toUpperCase() || 'USD');
  return { problem: t(whole === undefined || hasThreeDecimals ? 'amount.malformed' : 'amount.decimals', { typed, example }) };
}
