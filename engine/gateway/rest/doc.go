// Package rest serves the engine's REST API, /v2, to clients of Camunda 8.8 to 8.10: one file per operation.
//
// A command is a call of the gRPC gateway in the same process, so that it is checked, routed and refused in one place,
// with the same words. What is read comes from Queries, which stand a little behind the log.
//
// # Forms of a response
//
// No one form suits all clients, so the User-Agent selects it. By default a field without a value is absent. The form of 8.9 has every
// field that its clients require, and null for one that payhub does not store, such as rootProcessInstanceKey. Where null is not allowed,
// a job's priority is 0, a partition's state is unknown, and a missing key is -1.
//
// # Searches
//
// $like ignores case. A cursor stays valid when items are added or removed. A filter on a variable compares JSON values, so 10.50 equals
// 10.5 and a string needs its quotes. Filters and sorts use a value as the caller sees it after masking. A search that would hold more
// than 100,000 rows or 32 MiB returns 400.
//
// # Notes on single operations
//
//   - POST /process-instances: with awaitCompletion returns the final variables; after requestTimeout returns 504 while the instance
//     continues.
//   - POST /process-instances/{processInstanceKey}/modification: an element in a sub-process that has several instances needs
//     ancestorElementInstanceKey. It makes no money checks; for a payment use payhub instance move.
//   - POST /resources/{resourceKey}/deletion: a process definition, DMN resource, form or .rpa resource; 409 while the process has
//     running instances.
//   - PUT /clock: payhub dev only: moves the engine's time forward to timestamp (ms) and stops it there. A time in the past is a 400.
//   - POST /clock/reset: payhub dev only: time runs again. It continues from the pinned time, because the engine's time never goes back.
//   - POST /jobs/activation: waits up to requestTimeout ms for a job (0: 10 s, below 0: not at all); an empty list is no error.
//   - POST /messages/publication: the response means that the message is stored.
//   - POST /signals/broadcast: the response means that the signal is in the log.
//   - POST /decision-definitions/evaluation: by id or key; a failed evaluation is a 200 with failureMessage.
//   - POST /user-tasks/{userTaskKey}/assignment: this and the other commands on user tasks return 204 once the task's listeners are done,
//     and 409 if one denies it or another transition runs. After a 504, read the task's state before you retry.
//   - POST /process-instances/{processInstanceKey}/incidents/search: also those of the instances that it has called.
//   - GET /process-instances/{processInstanceKey}/sequence-flows: each taken flow once.
//   - POST /element-instances/search: an element without a name has its id as elementName.
//   - POST /variables/search: the latest values, never truncated.
//   - POST /jobs/search: open jobs; one that ended is an element instance that ended.
//   - POST /message-subscriptions/search: elements that wait now.
//   - POST /process-definitions/search: deleted ones only with a filter on isDeleted or on state, which is ACTIVE or DELETED.
//   - GET /process-definitions/{processDefinitionKey}/form: the latest version of the start event's form; 204 without one.
//   - POST /user-tasks/search: an ended task is kept as long as its process instance.
//   - GET /user-tasks/{userTaskKey}/form: 204 without a deployed form.
//   - POST /decision-instances/search: one item per decision of an evaluation.
//   - GET /decision-instances/{decisionEvaluationInstanceKey}: with inputs and matched rules. A value is masked like a variable named
//     after the label or id of its column.
//   - GET /resources/{resourceKey}: a process definition, DMN resource or .rpa resource.
//   - GET /resources/{resourceKey}/content: the file as it was deployed. Camunda's Python client can parse only an .rpa resource.
//   - POST /process-instances/cancellation: root instances only.
//   - POST /process-instances/incident-resolution: a failed job gets 3 retries.
//   - POST /process-instances/migration: with migrationPlan; instances that are on the target already are left out. Needs the permission
//     money, and approval if move needs it.
//   - POST /process-instances/modification: with moveInstructions. 409 if a token would leave a money step with an unknown outcome
//     behind.
//   - POST /batch-operations/{batchOperationKey}/suspension: the state becomes SUSPENDED within 10 items, or after a pending approval.
//   - POST /batch-operations/{batchOperationKey}/resumption: continues with the next item; needs no new approval.
//   - POST /batch-operations/{batchOperationKey}/cancellation: the state becomes CANCELED within 10 items. Completed items are not
//     undone. If the hub was retrying the operation, an item of the failed attempt can read CANCELED although it was processed.
//   - POST /batch-operations/search: the state is CREATED while approval is pending, and CANCELED if it was refused or expired.
//   - POST /batch-operation-items/search: needs batchOperationKey in the filter.
//
// This package is not part of the supported API, and may change in any release.
package rest
