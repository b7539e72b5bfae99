// Prints the schemas that the client libraries use, as an OpenAPI document. It has no enums and no constraints, because a library
// must accept the values that a later hub adds, and only the hub validates requests.
import process from 'node:process';

import { prefix, read } from './routes.js';

const { routes, schemas: all } = read(process.argv[2]);
const roots = ['Problem', ...routes.flatMap((route) => [route.body, route.result]).filter((name) => all[name])];
const kept = {};

// A union is awkward in most languages. So each library moves an event's data to the field that the event's type begins with.
delete all.Event.properties.data;
all.Event.required = all.Event.required.filter((name) => name !== 'data');
all.Event.properties.payment = { $ref: `${prefix}Payment` };
all.Event.properties.batch = { $ref: `${prefix}BatchEventData` };

/** Keeps an object's schema, with all that it refers to. */
function keep(name) {
  if (kept[name]) return;
  const { required, properties = {} } = all[name];
  kept[name] = { type: 'object', required, properties: {} };
  for (const [field, schema] of Object.entries(properties)) kept[name].properties[field] = lenient(schema);
}

/** Returns the schema of a field. Only objects with fields keep their names. */
function lenient(field) {
  const name = field.$ref?.slice(prefix.length);
  if (all[name]?.properties) {
    keep(name);
    return { $ref: field.$ref };
  }
  const schema = { ...all[name], ...field };
  if (schema.properties) throw new Error(`an object with the fields ${Object.keys(schema.properties)} needs a schema of its own`);
  return {
    type: schema.type,
    format: schema['x-decimal'] ? 'decimal' : schema.format,
    description: [schema.description, schema.enum && `Values: ${schema.enum.join(', ')}.`].filter(Boolean).join(' ') || undefined,
    items: schema.items && { ...lenient(schema.items), description: undefined },
    additionalProperties: schema.additionalProperties === true || (schema.additionalProperties ? { type: 'string' } : undefined),
    // In Go, an absent field is the zero value, except for a number: a refund of 0 must not become one of the whole payment.
    'x-go-type-skip-optional-pointer': schema.type === 'integer' || schema['x-decimal'] ? undefined : true,
  };
}

roots.forEach(keep);
const lines = Object.keys(kept).sort().map((name) => `${JSON.stringify(name)}:${JSON.stringify(kept[name])}`);
process.stdout.write(`{"openapi":"3.0.3","info":{"title":"payhub","version":"1"},"paths":{},"components":{"schemas":{
${lines.join(',\n')}
}}}
`);
