// All texts of the console, in one catalogue per language. A language is complete or it does not compile.
import { en } from './en';

export type Key = keyof typeof en;
/** The texts of a language. */
export type Texts = Record<Key, string>;
export type Language = 'en' | 'fr';

const place = 'payhub.language';

function first(): Language {
  const wanted = [localStorage.getItem(place), ...navigator.languages.map(l => l.slice(0, 2))];
  return wanted.find((l): l is Language => l === 'en' || l === 'fr') ?? 'en';
}
let current = $state<Language>('en');
let catalogue = $state.raw<Texts>(en);

/** French is loaded on demand, which keeps the first page small. */
async function use(l: Language): Promise<void> {
  catalogue = l === 'fr' ? (await import('./fr')).fr : en;
  current = document.documentElement.lang = l;
}

/** Loads the user's language. If that fails, the console stays in English. */
export const loadLanguage = (): Promise<void> => use(first()).catch(() => {});

/** The language in use. */
export const language = (): Language => current;

export function speak(l: Language): Promise<void> {
  localStorage.setItem(place, l);
  return use(l);
}

/** A text, with {names} replaced. For n = 1 the key with .one counts, where there is one. */
export function t(key: Key, values: Record<string, string | number> = {}): string {
  const all = catalogue;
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
  return key in catalogue ? t(key as Key, values) : otherwise;
}

/** The first of some texts that is not empty, and has a value for each of its {names}. It is '' if there is none. */
export function firstComplete(keys: string[], values: Record<string, string | undefined>): string {
  const isComplete = (text?: string) => !!text && [...text.matchAll(/\{(\w+)\}/g)].every(([, name]) => values[name]);
  return filled(keys.map(key => catalogue[key as Key]).find(isComplete) ?? '', values as Record<string, string>);
}

/** The texts whose keys have a prefix, each with the rest of its key. */
export const textsUnder = (prefix: string): [string, string][] =>
  Object.entries(catalogue).filter(([key]) => key.startsWith(prefix + '.')).map(([key, text]) => [key.slice(prefix.length + 1), text]);
