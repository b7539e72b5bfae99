import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isRecord } from './json.js';
import { busy, fatal, UnreadableJobError } from './outcomes.js';

/** Returns a secret by name, or undefined if there is none. It throws if the store is unreachable. */
export type SecretProvider = (name: string) => Promise<string | undefined>;

const BRACED = /\{\{\s*secrets\.(\w[\w.-]*)\s*\}\}/;
const BARE = /^secrets\.(\w[\w.-]*)$/;
/** Masking anything shorter would garble ordinary text. */
const MIN_LENGTH = 4;

/** Reads `SECRET_<name>`, or else the file `<name>` in `SECRETS_DIR`. */
export async function fromEnvironment(name: string): Promise<string | undefined> {
  const value = process.env[`SECRET_${name}`];
  const folder = process.env.SECRETS_DIR;
  if (value !== undefined || !folder) return value;
  try {
    return (await readFile(join(folder, name), 'utf8')).replace(/[\r\n]+$/, '');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

/** Resolves secret references, and keeps their values out of logs and reports. */
export class Secrets {
  #forms: string[] = [];

  constructor(private readonly provider: SecretProvider) {}

  /** Replaces all references in a string that the model's author wrote. */
  resolve(text: string): Promise<string> {
    const name = BARE.exec(text)?.[1];
    return name ? this.#value(name) : this.#resolveBraced(text);
  }

  /** Replaces only the references in the literal parts of the first template that matches. */
  async resolveAuthored(path: string, value: string, templates: readonly string[]): Promise<string> {
    for (const template of templates) {
      const parts = template.split('{{*}}');
      if (parts.length === 1 && value === template) return this.resolve(value);
      let resolved = '';
      let end = 0;
      for (const { part, first, last } of locate(parts, value).filter(({ part }) => BRACED.test(part))) {
        if (first !== last) {
          throw UnreadableJobError.invalid([{ path, reason: "has data that repeats the model's secret reference" }]);
        }
        resolved += value.slice(end, first) + (await this.#resolveBraced(part));
        end = first + part.length;
      }
      if (end > 0) return resolved + value.slice(end);
    }
    return value;
  }

  /** Masks the resolved secrets, also in their JSON, URL and base64 forms. */
  redact(text: string): string {
    return this.#forms.reduce((redacted, form) => redacted.replaceAll(form, '****'), text);
  }

  /** Masks the resolved secrets in every string of a JSON value. */
  redactJson(value: unknown): unknown {
    if (Array.isArray(value)) return value.map((item) => this.redactJson(item));
    if (!isRecord(value)) return typeof value === 'string' ? this.redact(value) : value;
    return Object.fromEntries(Object.entries(value).map(([name, item]) => [this.redact(name), this.redactJson(item)]));
  }

  async #resolveBraced(text: string): Promise<string> {
    let resolved = '';
    // split puts the captured names at the odd positions.
    for (const [i, piece] of text.split(BRACED).entries()) resolved += i % 2 ? await this.#value(piece) : piece;
    return resolved;
  }

  async #value(name: string): Promise<string> {
    const value = await this.provider(name).catch(() => {
      throw new UnreadableJobError(busy(`secret ${name} cannot be read`));
    });
    if (value === undefined) throw new UnreadableJobError(fatal(`secret ${name} is not set`));
    if (value.length >= MIN_LENGTH && !this.#forms.includes(value)) {
      const bytes = Buffer.from(value);
      this.#forms.push(value, JSON.stringify(value).slice(1, -1), encodeURIComponent(value));
      this.#forms.push(new URLSearchParams({ '': value }).toString().slice(1));
      this.#forms.push(bytes.toString('base64'), bytes.toString('base64url'));
      this.#forms.sort((a, b) => b.length - a.length); // one form may contain another
    }
    return value;
  }
}

/** Returns the earliest and latest offset of each literal part, or nothing if the value does not match. */
function locate(parts: string[], value: string): { part: string; first: number; last: number }[] {
  const [head = '', ...rest] = parts;
  const end = rest.pop();
  if (end === undefined || !value.startsWith(head) || !value.slice(head.length).endsWith(end)) return [];
  const tail = value.length - end.length;
  const middle = rest.map((part) => ({ part, first: 0, last: 0 }));
  let at = head.length;
  for (const item of middle) {
    item.first = value.slice(0, tail).indexOf(item.part, at);
    if (item.first < 0) return [];
    at = item.first + item.part.length;
  }
  at = tail;
  for (const item of [...middle].reverse()) at = item.last = value.lastIndexOf(item.part, at - item.part.length);
  return [{ part: head, first: 0, last: 0 }, ...middle, { part: end, first: tail, last: tail }];
}
