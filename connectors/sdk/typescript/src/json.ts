import { LosslessNumber, parse } from 'lossless-json';
import { z } from 'zod';

/** Parses a JSON object. Only safe integers become numbers, so no amount passes through a float. */
export function parseObject(text: string): Record<string, unknown> {
  const value = parse(text || '{}', null, (digits) =>
    /^-?\d+$/.test(digits) && Number.isSafeInteger(Number(digits)) ? Number(digits) : new LosslessNumber(digits),
  );
  return isRecord(value) ? value : {};
}

/** Reports whether a value is a JSON object. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof LosslessNumber);
}

/** Accepts a decimal as a JSON string or number, and yields its exact digits as a string. */
export const decimal = z.preprocess(
  (value) => (typeof value === 'number' || value instanceof LosslessNumber ? value.toString() : value),
  z.string().regex(/^-?\d+(\.\d+)?$/, 'must be a decimal such as 10.50'),
);
