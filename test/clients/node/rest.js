// Walks through the REST API with @camunda8/orchestration-cluster-api, which checks each request and answer against the
// published schema. Usage: node rest.js http://HOST:PORT FOLDER-WITH-MODELS
'use strict'
const assert = require('node:assert/strict')
const fs = require('node:fs')
const path = require('node:path')
const { createCamundaClient } = require('@camunda8/orchestration-cluster-api')

const [address, models] = process.argv.slice(2)
const camunda = createCamundaClient({
  config: { CAMUNDA_REST_ADDRESS: address, CAMUNDA_AUTH_STRATEGY: 'NONE', CAMUNDA_SDK_VALIDATION: 'req:strict,res:strict' },
})

// soon is how long queries may be behind the log on a busy machine.
const soon = { consistency: { waitUpToMs: 60000 } }
const until = (predicate) => ({ consistency: { waitUpToMs: 60000, predicate } })
const now = { consistency: { waitUpToMs: 0 } }

const model = (name) => new File([fs.readFileSync(path.join(models, name))], name)

async function activate(type) {
  const { jobs } = await camunda.activateJobs({ type, worker: 'node', timeout: 60000, maxJobsToActivate: 1, requestTimeout: 30000 })
  assert.equal(jobs.length, 1, `a job of type ${type}`)
  return jobs[0]
}

async function refused(call, status, title) {
  await assert.rejects(call, (error) => {
    assert.equal(error.status, status, String(error))
    assert.match(JSON.stringify(error) + error.title + error, new RegExp(title))
    return true
  })
}

async function cluster() {
  const topology = await camunda.getTopology()
  assert.equal(topology.brokers[0].partitions[0].role, 'leader')
  await camunda.getStatus()
  assert.equal((await camunda.getLicense()).validLicense, true)
}

// incident fails a job until a person must help, helps, and completes it.
async function incident(processDefinitionKey) {
  const { processInstanceKey } = await camunda.createProcessInstance({ processDefinitionKey, variables: { amount: '10.50' } })
  const job = await activate('node-work')
  assert.deepEqual(job.variables, { amount: '10.50' })
  assert.deepEqual(job.customHeaders, { where: 'here' })
  await camunda.failJob({ jobKey: job.jobKey, retries: 0, errorMessage: 'no money' })
  const filter = { processInstanceKey }
  const { items } = await camunda.searchIncidents({ filter }, soon)
  assert.equal(items[0].errorType, 'JOB_NO_RETRIES')
  assert.equal((await camunda.getIncident({ incidentKey: items[0].incidentKey }, soon)).errorMessage, 'no money')
  const failed = await camunda.searchJobs({ filter: { ...filter, state: 'FAILED' } }, soon)
  assert.equal(failed.items[0].jobKey, job.jobKey)
  await camunda.createElementInstanceVariables({ elementInstanceKey: processInstanceKey, variables: { amount: '9.50' } })
  await camunda.updateJob({ jobKey: job.jobKey, changeset: { retries: 1 } })
  await camunda.resolveIncident({ incidentKey: items[0].incidentKey })
  assert.equal((await activate('node-work')).variables.amount, '9.50')
  await camunda.completeJob({ jobKey: job.jobKey, variables: { paid: true } })
  await refused(() => camunda.completeJob({ jobKey: job.jobKey }), 404, 'NOT_FOUND')
  const ended = await camunda.searchProcessInstances({ filter: { ...filter, state: 'COMPLETED' } }, soon)
  assert.equal(ended.page.totalItems, 1n)
  return processInstanceKey
}

// error throws an error that the model catches.
async function error(processDefinitionId) {
  const { processInstanceKey } = await camunda.createProcessInstance({ processDefinitionId })
  const { jobKey } = await activate('node-work')
  await camunda.throwJobError({ jobKey, errorCode: 'E-known' })
  const { items } = await camunda.searchElementInstances({ filter: { processInstanceKey, elementId: 'other-end' } }, soon)
  assert.equal((await camunda.getElementInstance({ elementInstanceKey: items[0].elementInstanceKey }, soon)).type, 'END_EVENT')
}

// move takes an instance from its work to the other end, with a variable for it.
async function move(processDefinitionId) {
  const { processInstanceKey } = await camunda.createProcessInstance({ processDefinitionId })
  const { items } = await camunda.searchElementInstances({ filter: { processInstanceKey, elementId: 'work', state: 'ACTIVE' } }, soon)
  const { elementInstanceKey } = items[0]
  const there = { activateInstructions: [{ elementId: 'other-end', variableInstructions: [{ variables: { moved: true } }] }], terminateInstructions: [{ elementInstanceKey }] }
  await refused(() => camunda.modifyProcessInstance({ processInstanceKey, activateInstructions: [{ elementId: 'nowhere' }], terminateInstructions: [] }), 400, 'INVALID_ARGUMENT')
  await camunda.modifyProcessInstance({ processInstanceKey, ...there })
  const ended = await camunda.searchProcessInstances({ filter: { processInstanceKey, state: 'COMPLETED' } }, soon)
  assert.equal(ended.page.totalItems, 1n)
  await refused(() => camunda.modifyProcessInstance({ processInstanceKey, ...there }), 404, 'NOT_FOUND')
}

// message correlates a message with an instance that waits for it, and publishes one that nobody waits for yet.
async function message() {
  const { processInstanceKey } = await camunda.createProcessInstance({ processDefinitionId: 'node-wait', variables: { orderId: 'o-1' } })
  const { items } = await camunda.searchMessageSubscriptions({ filter: { processInstanceKey } }, soon)
  assert.equal(items[0].correlationKey, 'o-1')
  const got = await camunda.correlateMessage({ name: 'node-paid', correlationKey: 'o-1', variables: { by: 'card' } })
  assert.equal(got.processInstanceKey, processInstanceKey)
  await refused(() => camunda.correlateMessage({ name: 'node-paid', correlationKey: 'o-1' }), 404, 'NOT_FOUND')
  assert.equal((await activate('node-after')).variables.by, 'card')
  await camunda.cancelProcessInstance({ processInstanceKey })
  const kept = { name: 'node-paid', correlationKey: 'o-2', timeToLive: 60000, messageId: 'once' }
  await camunda.publishMessage(kept)
  await refused(() => camunda.publishMessage(kept), 409, 'ALREADY_EXISTS')
}

// queries reads all that is left of an instance, by search and by key.
async function queries(processInstanceKey, processDefinitionKey) {
  const instance = await camunda.getProcessInstance({ processInstanceKey }, soon)
  assert.equal(instance.processDefinitionKey, processDefinitionKey)
  const variables = await camunda.searchVariables({ filter: { processInstanceKey, name: { $like: 'p*' } } }, until((found) => found.items.length > 0))
  assert.equal((await camunda.getVariable({ variableKey: variables.items[0].variableKey }, soon)).value, 'true')
  const steps = await camunda.getProcessInstanceStatistics({ processInstanceKey }, soon)
  assert.equal(steps.items.find((step) => step.elementId === 'work').completed, 1n)
  await camunda.getProcessInstanceCallHierarchy({ processInstanceKey }, now)
  const definitions = await camunda.searchProcessDefinitions({ filter: { processDefinitionId: { $in: ['node-task', 'x'] }, isLatestVersion: true } }, soon)
  assert.equal(definitions.items[0].processDefinitionKey, processDefinitionKey)
  assert.match(await camunda.getProcessDefinitionXml({ processDefinitionKey }, soon), /node-task/)
  const counts = await camunda.getProcessDefinitionStatistics({ processDefinitionKey }, soon)
  assert.ok(counts.items.length > 0)
  // An offset: while it checks requests, this client loses the cursor of a page.
  const first = await camunda.searchProcessInstances({ sort: [{ field: 'startDate', order: 'DESC' }], page: { limit: 1 } }, now)
  const second = await camunda.searchProcessInstances({ sort: [{ field: 'startDate', order: 'DESC' }], page: { limit: 1, from: 1 } }, now)
  assert.notEqual(first.items[0].processInstanceKey, second.items[0].processInstanceKey)
}

// migration starts an instance at its task, migrates it to a second version, and deletes that version.
async function migration(processDefinitionKey) {
  const changed = new File([fs.readFileSync(path.join(models, 'task.bpmn')), '\n'], 'task.bpmn')
  const target = (await camunda.createDeployment({ resources: [changed] })).deployments[0].processDefinition.processDefinitionKey
  const { processInstanceKey } = await camunda.createProcessInstance({
    processDefinitionKey, startInstructions: [{ elementId: 'work' }], runtimeInstructions: [{ type: 'TERMINATE_PROCESS_INSTANCE', afterElementId: 'work' }],
  })
  await camunda.migrateProcessInstance({ processInstanceKey, targetProcessDefinitionKey: target, mappingInstructions: [{ sourceElementId: 'work', targetElementId: 'work' }] })
  await refused(() => camunda.deleteResource({ resourceKey: target }), 409, 'INVALID_STATE')
  await camunda.completeJob({ jobKey: (await activate('node-work')).jobKey })
  const ended = await camunda.getProcessInstance({ processInstanceKey }, until((instance) => instance.state === 'TERMINATED'))
  assert.equal(ended.processDefinitionKey, target)
  assert.equal((await camunda.getResource({ resourceKey: target }, soon)).version, 2)
  await camunda.deleteResource({ resourceKey: target })
}

// decisions reads a deployed decision. This client's schema rejects the keys of decision instances, so the Java walk has those.
async function decisions() {
  await camunda.createDeployment({ resources: [model('rate.dmn')] })
  const { items } = await camunda.searchDecisionDefinitions({ filter: { decisionDefinitionId: 'node-rate' } }, soon)
  const { decisionDefinitionKey, decisionRequirementsKey } = items[0]
  assert.equal((await camunda.getDecisionDefinition({ decisionDefinitionKey }, soon)).name, 'Rate')
  assert.equal((await camunda.getDecisionRequirements({ decisionRequirementsKey }, soon)).resourceName, 'rate.dmn')
  assert.match(await camunda.getDecisionRequirementsXml({ decisionRequirementsKey }, soon), /decisionTable/)
}

async function main() {
  await cluster()
  const { deployments } = await camunda.createDeployment({ resources: ['task.bpmn', 'wait.bpmn', 'straight.bpmn'].map(model) })
  assert.equal(deployments.length, 3)
  const { processDefinitionKey, processDefinitionId } = deployments[0].processDefinition
  const done = await camunda.createProcessInstance({ processDefinitionId: 'node-straight', variables: { a: 1, b: 2 }, awaitCompletion: true, fetchVariables: ['b'] })
  assert.deepEqual(done.variables, { b: 2 })
  const instance = await incident(processDefinitionKey)
  await error(processDefinitionId)
  await move(processDefinitionId)
  await message()
  await queries(instance, processDefinitionKey)
  await migration(processDefinitionKey)
  await decisions()
  assert.ok((await camunda.broadcastSignal({ signalName: 's' })).signalKey)
}

main().then(
  () => process.exit(0),
  (failure) => {
    console.error(failure)
    process.exit(1)
  },
)
