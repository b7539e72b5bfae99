// All texts of the console, in one catalogue per language. A language is complete or it does not compile.
import { en } from './en';
import { fr } from './fr';

export type Key = keyof typeof en;
/** The texts of a language. */
export type Texts = Record<Key, string>;
export type Language = 'en' | 'fr';

const catalogues: Record<Language, Texts> = { en, fr };
const place = 'payhub.language';

function first(): Language {
  const wanted = [localStorage.getItem(place), ...navigator.languages.map(l => l.slice(0, 2))];
  return wanted.find((l): l is Language => l === 'en' || l === 'fr') ?? 'en';
}
let current = $state<Language>(first());
document.documentElement.lang = first();

/** The language in use. */
export const language = (): Language => current;

export function speak(l: Language) {
  current = l;
  document.documentElement.lang = l;
  localStorage.setItem(place, l);
}

/** A text, with {names} replaced. For n = 1 the key with .one counts, where there is one. */
export function t(key: Key, values: Record<string, string | number> = {}): string {
  const all = catalogues[current];
  const one = `${key}.one`;
  const text = values.n === 1 && one in all ? all[one as Key] : all[key];
  return filled(text, values);
}

const filled = (text: string, values: Record<string, string | number>) => text.replace(/\{(\w+)\}/g, (_, name) => String(values[name] ?? ''));

/** Returns a t for texts that load with their page, and so add nothing to the first one. */
export function textsOf<K extends string>(en: Record<K, string>, fr: Record<NoInfer<K>, string>) {
  return (key: K, values: Record<string, string | number> = {}) => filled({ en, fr }[current][key], values);
}

/** A key, or a text that is already in words. */
export type Wording = Key | { text: string };

export const worded = (w: Wording): string => (typeof w === 'string' ? t(w) : w.text);

/** A text whose key is made of a value of the API; the value itself, or another text, where the catalogue has none. */
export function named(prefix: string, value: string, otherwise = value, values: Record<string, string> = {}): string {
  const key = `${prefix}.${value}`;
  return key in catalogues[current] ? t(key as Key, values) : otherwise;
}
