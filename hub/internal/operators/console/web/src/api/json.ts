// JSON without losing what the log says. A number that a JavaScript number cannot hold as it is written (a long key, 10.50)
// stays as it is written.

interface Source { source?: string }
const raw = (JSON as unknown as { rawJSON?: (text: string) => unknown }).rawJSON;

/** Reads JSON for display and for sending back: every number is written again as it came. */
export function exactly(text: string): unknown {
  const keep = (_: string, value: unknown, context?: Source) =>
    typeof value === 'number' && raw && context?.source && String(value) !== context.source ? raw(context.source) : value;
  return JSON.parse(text, keep as (key: string, value: unknown) => unknown);
}

/** Reads JSON for use: whole numbers that are too long become texts. */
export function usable(text: string): unknown {
  const keep = (_: string, value: unknown, context?: Source) =>
    typeof value === 'number' && Number.isInteger(value) && !Number.isSafeInteger(value) && context?.source ? context.source : value;
  return JSON.parse(text, keep as (key: string, value: unknown) => unknown);
}

/** Writes a value for people; short ones on one line. */
export function written(value: unknown): string {
  const line = JSON.stringify(value) ?? '';
  return line.length <= 72 ? line : JSON.stringify(value, null, 2);
}
