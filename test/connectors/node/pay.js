// A connector without the Go SDK: docs/reference/connector-protocol.md in one file, with a published Zeebe client. It pays at the
// target of the contract kit. Section numbers are those of that page.
'use strict'
const { Camunda8 } = require('@camunda8/sdk')

const env = (name, standard) => process.env[name] || standard
const JOB_TYPE = 'bank.pay'
const LEASE = Number(env('LEASE_MS', 30000))
const CALL_TIMEOUT = Number(env('CALL_TIMEOUT_MS', 10000))
const BACKOFF = Number(env('RETRY_BACKOFF_MS', 1000))
const TARGET = env('TARGET_URL', '')
const MARKER = 'payhubAttempt'

const zeebe = new Camunda8({
  ZEEBE_GRPC_ADDRESS: 'grpc://' + env('ZEEBE_ADDRESS', '127.0.0.1:26500'), CAMUNDA_AUTH_STRATEGY: 'NONE', CAMUNDA_LOG_LEVEL: 'none',
  zeebeGrpcSettings: { ZEEBE_CLIENT_LOG_LEVEL: 'NONE', ZEEBE_GRPC_CLIENT_RETRY: false },
}).getZeebeGrpcApiClient()

// §5 Outcomes: what became of a job.
const done = (variables) => ({ kind: 'done', variables })
const rejected = (code, message, variables) => ({ kind: 'rejected', code, message, variables })
const notSent = (message) => ({ kind: 'notSent', message })
const unknown = (message) => ({ kind: 'unknown', message })
const fatal = (message) => ({ kind: 'fatal', message })

// §7 Secrets: references become values, and values never leave.
const secrets = new Set()
function resolveSecrets(text) {
  return text.replace(/\{\{\s*secrets\.([A-Za-z0-9_.-]+)\s*\}\}/g, (_, name) => {
    const value = process.env['SECRET_' + name]
    if (!value) throw new Error('there is no secret ' + name)
    secrets.add(value)
    return value
  })
}
const redact = (text) => [...secrets].reduce((t, s) => t.split(s).join('****').split(Buffer.from(s).toString('base64')).join('****'), String(text))
const log = (...words) => console.log(redact(words.join(' ')))

// §4 Input: every place that does not fit, by JSON pointer, before anything is sent.
function check(v) {
  const problems = []
  const text = (path, value, pattern) => {
    if (value === undefined || value === null) problems.push({ path, reason: 'is required' })
    else if (typeof value !== 'string') problems.push({ path, reason: 'must be a text' })
    else if (pattern && !pattern.test(value)) problems.push({ path, reason: 'must match ' + pattern.source })
  }
  text('/amount', v.amount, /^[0-9]+(\.[0-9]{2})?$/)
  if (typeof v.payee !== 'object' || v.payee === null || Array.isArray(v.payee)) problems.push({ path: '/payee', reason: 'must be an object' })
  else text('/payee/id', v.payee.id)
  return problems
}

// §3 The key: the same for every delivery of one piece of work.
const keyOf = (job) => [job.processInstanceKey, job.elementInstanceKey, job.variables.loopCounter].filter((p) => p !== undefined).join('-')

async function call(method, path, key, job, body) {
  const response = await fetch(TARGET + path, {
    method, body, signal: AbortSignal.timeout(CALL_TIMEOUT),
    headers: { 'Content-Type': 'application/json', 'Idempotency-Key': key, Authorization: resolveSecrets(job.customHeaders.auth || '') },
  })
  return { status: response.status, text: await response.text() }
}

// believe takes an answer only when it is about the key.
function believe(text, key) {
  try {
    const payment = JSON.parse(text)
    if (payment.key === key) return done({ reference: payment.id })
  } catch {}
  return unknown("the target's answer is about something else")
}

async function send(job, key) {
  try {
    const { status, text } = await call('POST', '/payments', key, job, JSON.stringify({ amount: job.variables.amount, payee: job.variables.payee }))
    if (status === 200 || status === 201) return believe(text, key)
    if (status === 422) {
      // The only listed rejection. This may be a repeat, so the target has to confirm it.
      const found = await resolve(job, key)
      return found.kind === 'notSent' ? rejected('Refused', 'the target answered ' + status) : found
    }
    return unknown(`the target answered ${status}: ${text}`)
  } catch (e) {
    return unknown('no answer: ' + e.message)
  }
}

async function resolve(job, key) {
  try {
    const { status, text } = await call('GET', '/payments/' + encodeURIComponent(key), key, job)
    if (status === 200) return believe(text, key)
    if (status === 404) return notSent('the target has no trace of it')
    return unknown('asked for it, the target answered ' + status)
  } catch (e) {
    return unknown('asked for it, no answer: ' + e.message)
  }
}

// §6 Nothing is sent again before the fate of what was sent is known.
async function perform(job) {
  const problems = check(job.variables)
  if (problems.length > 0) return rejected('InvalidInput', problems.map((p) => `${p.path}: ${p.reason}`).join('; '), { invalidInput: problems })
  const key = keyOf(job)
  if ((job.variables[MARKER] || {}).unresolved) {
    const found = await resolve(job, key)
    if (found.kind !== 'notSent') return found
  }
  const sent = await send(job, key)
  return sent.kind === 'unknown' ? resolve(job, key) : sent
}

async function report(job, o) {
  const message = redact(o.message || '')
  const jobKey = job.key
  switch (o.kind) {
    case 'done':
      return zeebe.completeJob({ jobKey, variables: o.variables })
    case 'rejected':
      return zeebe.throwError({ jobKey, errorCode: o.code, errorMessage: message, variables: o.variables || {} })
    case 'fatal':
      return zeebe.failJob({ jobKey, retries: 0, errorMessage: message, retryBackOff: 0 })
  }
  const failures = ((job.variables[MARKER] || {}).failures || 0) + 1
  const variables = { [MARKER]: { failures, unresolved: o.kind === 'unknown' } }
  if (o.kind === 'unknown') await zeebe.setVariables({ elementInstanceKey: job.elementInstanceKey, variables, local: true })
  const pause = Math.min(BACKOFF * 2 ** Math.min(failures - 1, 6), 60 * BACKOFF) * (0.5 + Math.random() / 2)
  return zeebe.failJob({ jobKey, retries: Math.max(job.retries - 1, 0), errorMessage: message, retryBackOff: Math.round(pause), variables })
}

// §2 The lease is extended while the work goes on; a report is repeated while the gateway cannot be reached.
async function handle(job) {
  const extend = setInterval(() => zeebe.updateJobTimeout({ jobKey: job.key, timeout: LEASE }).catch(() => {}), LEASE / 2)
  let outcome
  try {
    outcome = await perform(job)
  } catch (e) {
    outcome = fatal(e.message)
  } finally {
    clearInterval(extend)
  }
  for (const end = Date.now() + LEASE; ; await new Promise((r) => setTimeout(r, 100))) {
    try {
      return await report(job, outcome)
    } catch (e) {
      const again = [8, 10, 14].includes(e.code) && Date.now() < end // RESOURCE_EXHAUSTED, ABORTED, UNAVAILABLE
      if (!again) return log('the outcome of job', job.key, 'was not taken:', e.message)
    }
  }
}

// §1 Jobs are polled for; what runs bounds what is asked for.
async function main() {
  let stopping = false
  const running = new Set()
  for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => { stopping = true })
  let said = false
  while (!stopping) {
    try {
      const jobs = await zeebe.activateJobs({ type: JOB_TYPE, worker: 'node-example', timeout: LEASE, maxJobsToActivate: 32, requestTimeout: said ? 500 : -1 })
      if (!said) log(JOB_TYPE, 'connector is ready')
      said = true
      for (const job of jobs) {
        const work = handle(job).finally(() => running.delete(work))
        running.add(work)
      }
      while (running.size >= 32) await Promise.race(running)
    } catch (e) {
      if (stopping) break
      log('asking for jobs failed:', e.message)
      await new Promise((r) => setTimeout(r, 200))
    }
  }
  await Promise.allSettled(running)
  await zeebe.close()
  process.exit(0)
}

main()
