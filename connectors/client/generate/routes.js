// Reads the routes of the OpenAPI file in the form that all client libraries share. A route that has no such form is an error.
import { readFileSync } from 'node:fs';

import { parse } from 'yaml';

export const prefix = '#/components/schemas/';
export const upper = (name) => name[0].toUpperCase() + name.slice(1);
const lower = (name) => name[0].toLowerCase() + name.slice(1);
const last = (reference) => reference.split('/').at(-1);
const shortNames = { confirmPayment: 'confirm', cancelPayment: 'cancel', refundPayment: 'refund' };
const knownHeaders = ['Platform-TenantId', 'Idempotency-Key', 'Prefer'];

/** Returns the routes, and the schemas by name. A route's inline schema gets a name too. */
export function read(file) {
  const { paths, components } = parse(readFileSync(file, 'utf8'));
  const routes = Object.entries(paths).flatMap(([path, { parameters = [], ...operations }]) =>
    Object.entries(operations).map(([method, operation]) => {
      const all = [...parameters, ...(operation.parameters ?? [])];
      return routeOf(components, method.toUpperCase(), path, { ...operation, parameters: all });
    }),
  );
  if (new Set(routes.map((route) => route.name)).size < routes.length) throw new Error('two routes have the same method name');
  return { routes, schemas: components.schemas };
}

function routeOf(components, method, path, { operationId, summary, ...operation }) {
  const { schemas } = components;
  const resolve = (kind, value) => (value?.$ref ? { ...components[kind][last(value.$ref)], title: last(value.$ref) } : value);
  const parameters = operation.parameters.map((parameter) => resolve('parameters', parameter));
  const header = parameters.find((parameter) => parameter.in === 'header' && !knownHeaders.includes(parameter.name));
  if (header) throw new Error(`${operationId}: the libraries cannot send the header ${header.name}`);

  /** Returns the name of a JSON body's schema, 'file' for any other body, and undefined for none. */
  const typeOf = (message, suffix) => {
    const schema = message?.content?.['application/json']?.schema;
    if (!schema) return message?.content && 'file';
    if (schema.$ref) return last(schema.$ref);
    schemas[upper(operationId) + suffix] = schema;
    return upper(operationId) + suffix;
  };
  const segments = path.split('/').slice(2).map((text) => {
    if (!text.startsWith('{')) return { text };
    const { name, title } = parameters.find((parameter) => parameter.in === 'path' && `{${parameter.name}}` === text);
    return { argument: lower(title ?? (name === 'id' && path.includes('{type}') ? 'partyID' : name)).replace(/ID$/, 'Id') };
  });
  const body = typeOf(resolve('requestBodies', operation.requestBody), 'Request');
  const [, success] = Object.entries(operation.responses).find(([status]) => status.startsWith('2'));
  const response = typeOf(resolve('responses', success), 'Response');
  const fields = schemas[response]?.properties;
  const shape = method === 'GET' && fields?.items ? (fields.hasMore ? 'pages' : 'items') : 'one';
  return {
    name: shortNames[operationId] ?? lower(operationId.replace(/^(get|list)(?=[A-Z])/, '')),
    summary, method, path, segments, body, shape,
    ids: segments.flatMap((segment) => segment.argument ?? []),
    hasKey: parameters.some((parameter) => parameter.name === 'Idempotency-Key'),
    query: parameters.filter((parameter) => parameter.in === 'query' && parameter.name !== 'after').map((parameter) => parameter.name),
    isBodyOptional: !operation.requestBody?.required,
    result: shape === 'items' ? last(fields.items.items.$ref) : response,
    amounts: pathsTo(schemas, schemas[body], (schema) => schema['x-decimal']),
    events: pathsTo(schemas, schemas[response], (schema) => schema === schemas.Event),
  };
}

/** Returns the paths of field names to the values of some kind. An array adds nothing to a path. */
export function pathsTo(schemas, schema, isWanted, path = []) {
  if (!schema) return [];
  if (schema.$ref) return pathsTo(schemas, schemas[last(schema.$ref)], isWanted, path);
  if (isWanted(schema)) return [path.join('.')];
  if (schema.items) return pathsTo(schemas, schema.items, isWanted, path);
  return Object.entries(schema.properties ?? {}).flatMap(([name, field]) => pathsTo(schemas, field, isWanted, [...path, name]));
}
