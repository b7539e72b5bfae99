// Probes payhub with every operation, filter, operator and sort field of Camunda's OpenAPI file, and compares what it rejects with a
// page of the docs. Usage: node surface.js http://HOST:PORT PAGE. UPDATE=1 rewrites the page.
//
// Camunda does not publish that file with its clients. The Node client carries the routes and schemas that were generated from it.
'use strict'
const assert = require('node:assert/strict')
const fs = require('node:fs')
const { z } = require('zod')

const [address, page] = process.argv.slice(2)
const absentKey = '2251799899999999'

const map = JSON.parse(fs.readFileSync(require.resolve('@camunda8/orchestration-cluster-api') + '.map', 'utf8'))
const source = (name) => map.sourcesContent[map.sources.findIndex((path) => path.endsWith('/gen/' + name))]

function readSchemas() {
  const code = source('zod.gen.ts').replace(/^(import|void) .*$/gm, '').replace(/^export const (\w+) =/gm, 'const $1 = schemas.$1 =')
  const schemas = {}
  new Function('z', 'schemas', code)(z, schemas)
  return schemas
}

function readOperations() {
  const schemas = readSchemas()
  return [...source('sdk.gen.ts').matchAll(/^export const (\w+) = [^]*?\)\.(\w+)<[^]*?url: '([^']+)'/gm)].map(([, name, method, path]) => {
    const request = schemas['z' + name[0].toUpperCase() + name.slice(1) + 'Data']
    return { method: method.toUpperCase(), path, body: z.toJSONSchema(request.shape.body, { io: 'input', unrepresentable: 'any' }) }
  })
}

/** Lists a schema and all that it is composed of. */
const parts = (schema) => [schema, ...[...(schema.allOf ?? []), ...(schema.anyOf ?? []), ...(schema.oneOf ?? [])].flatMap(parts)]
const properties = (schema) => Object.assign({}, ...parts(schema ?? {}).map((part) => part.properties))

/** Makes a valid value without operators. */
function sample(schema) {
  const all = parts(schema)
  const typed = all.find((part) => part.type)
  if (all.some((part) => part.enum)) return all.find((part) => part.enum).enum[0]
  if (all.some((part) => part.format === 'date-time')) return '2026-01-31T12:00:00Z'
  switch (typed.type) {
    case 'array': return [sample(typed.items)]
    case 'object': return Object.fromEntries((typed.required ?? []).map((name) => [name, sample(typed.properties[name])]))
    case 'string': return absentKey
    case 'boolean': return true
    default: return 1
  }
}

async function send({ method, path }, body) {
  const response = await fetch(address + '/v2' + path.replace(/{\w+}/g, absentKey), {
    method, headers: { 'Content-Type': 'application/json' }, body: method === 'GET' ? undefined : JSON.stringify(body),
  })
  return { status: response.status, text: await response.text() }
}

async function isServed(operation) {
  const { status, text } = await send(operation, {})
  const elsewhere = /payhub dev only|with the role hub/.test(text)
  return !(status === 501 && !elsewhere) && !(status === 404 && text.includes('there is no ' + operation.method))
}

/** Lists the requests that a search's schema allows, one for each filter, operator and sort field. */
function probes({ path, body }) {
  const { filter, sort } = properties(body)
  const required = path === '/batch-operation-items/search' ? { batchOperationKey: 'absent' } : {}
  const list = []
  for (const [field, schema] of Object.entries(properties(filter))) {
    list.push({ kind: 'filter', field, name: field, body: { filter: { ...required, [field]: sample(schema) } } })
    for (const [operator, operand] of Object.entries(properties(schema))) {
      list.push({ kind: 'filter', field, name: `${field}.${operator}`, body: { filter: { ...required, [field]: { [operator]: sample(operand) } } } })
    }
  }
  for (const field of properties(sort?.items).field?.enum ?? []) {
    list.push({ kind: 'sort', field, name: field, body: { filter: required, sort: [{ field, order: 'DESC' }] } })
  }
  return list
}

const code = (names) => names.map((name) => '`' + name + '`').join(', ')

async function searchRow(operation, totals) {
  const missing = { filter: [], sort: [] }
  for (const probe of probes(operation)) {
    const { status, text } = await send(operation, probe.body)
    assert.ok([200, 400, 404].includes(status), `${operation.path} ${JSON.stringify(probe.body)}: ${status} ${text}`)
    totals.probes++
    if (status !== 400) totals.accepted++
    else if (!missing[probe.kind].includes(probe.field)) missing[probe.kind].push(probe.name)
  }
  if (!missing.filter.length && !missing.sort.length) return null
  return `| \`${operation.path}\` | ${code(missing.filter)} | ${code(missing.sort)} |`
}

async function main() {
  const operations = readOperations()
  const absent = new Map() // by the first part of the path
  const searches = []
  const totals = { served: 0, probes: 0, accepted: 0 }
  for (const operation of operations) {
    if (!(await isServed(operation))) {
      const group = '/' + operation.path.split('/')[1]
      absent.set(group, [...(absent.get(group) ?? []), `${operation.method} ${operation.path}`])
      continue
    }
    totals.served++
    if (/\/(search|statistics\/element-instances)$/.test(operation.path) && operation.method === 'POST') searches.push(await searchRow(operation, totals))
  }
  const text = `# Camunda 8.8's REST API

\`test/clients/node/surface.js\` generates this page from the schemas of \`@camunda8/orchestration-cluster-api\` 8.8.4, which Camunda generates
from its OpenAPI file. It sends each request to payhub and lists those that are rejected. It does not check results.

payhub serves ${totals.served} of ${operations.length} operations. Its searches accept ${totals.accepted} of ${totals.probes} filters, operators and sort fields.

## Searches

The other ${searches.filter((row) => !row).length} searches lack nothing.

| Operation | Missing filters | Missing sort fields |
|---|---|---|
${searches.filter(Boolean).join('\n')}

## Missing operations

The [reference](../../docs/compatibility/zeebe.md#not-available) gives the reasons.

| Path | Operations |
|---|---|
${[...absent].map(([group, names]) => `| \`${group}\` | ${names.length > 2 ? names.length + ' operations' : code(names)} |`).join('\n')}
`
  if (process.env.UPDATE) fs.writeFileSync(page, text)
  assert.equal(text, fs.readFileSync(page, 'utf8'), `${page} is outdated: run UPDATE=1 test/clients/run -clients rest-surface-8.8.4\n${text}`)
}

main().catch((error) => {
  console.error(error)
  process.exit(1)
})
