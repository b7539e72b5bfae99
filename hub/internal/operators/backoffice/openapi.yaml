openapi: 3.1.0
info:
  title: payhub operations API
  version: "1"
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: |
    The API for operators and the console. Lists come from the operations store, which lags the log by a few hundred milliseconds, and are
    sorted newest first. Times are milliseconds since 1970 UTC; keys and amounts are strings. Every action needs a reason, is recorded
    before it is executed, and may need approval by a second operator. X-CorrelationID makes an action idempotent.
    The paths, parameters and field names of Payment Hub EE's operations-app are here too.
servers:
  - url: /
tags:
  - {name: lists, description: "Payments and engine state"}
  - {name: actions, description: "Operator actions; each needs a reason and is recorded"}
  - {name: payment-hub-ee, description: "The API of Payment Hub EE's operations-app; Platform-TenantId selects the tenant"}
# A client certificate needs no header, and in the mode none no credential is needed.
security:
  - {}
  - bearer: []
  - session: []
  - certificate: []
paths:
  /api/v1/overview:
    get:
      operationId: overview
      tags: [lists]
      summary: "Get an overview"
      parameters:
        - {name: period, in: query, schema: {type: string, enum: [5m, 1h, 24h, 7d, 30d], default: 24h}, description: "the period of volumes, in steps of 5 seconds, 5 minutes, 1 hour, 6 hours or 1 day (UTC); 5m is rejected if it has over 5,000 payments"}
        - {name: tenant, in: query, schema: {type: string}, description: "count only what belongs to this tenant"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Overview"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/work:
    get:
      operationId: listWork
      tags: [lists]
      summary: "Count the open work"
      parameters:
        - {name: tenant, in: query, schema: {type: string}, description: "count only what belongs to this tenant"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Work"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/work/items:
    get:
      operationId: listWorkItems
      tags: [lists]
      summary: "List the open work, oldest first, with the requests that the caller can make now"
      parameters:
        - {name: tenant, in: query, schema: {type: string}, description: "only what belongs to this tenant"}
        - {name: kind, in: query, schema: {type: string}, description: "only this kind; GET /api/v1/work lists the kinds"}
        - {name: id, in: query, schema: {type: string}, description: "only the item with this id"}
        - {name: limit, in: query, schema: {type: integer}, description: "page size, 1 to 200; default 50"}
        - {$ref: "#/components/parameters/After"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/WorkList"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/money:
    get:
      operationId: showMoney
      tags: [lists]
      summary: "Get money in and money out, for each currency"
      parameters:
        - {name: period, in: query, schema: {type: string, enum: [5m, 1h, 24h, 7d, 30d], default: 24h}, description: "in steps of 5 seconds, 5 minutes, 1 hour, 6 hours or 1 day (UTC); 5m is rejected if it has over 5,000 payments"}
        - {name: tenant, in: query, schema: {type: string}, description: "count only this tenant's accounts"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/MoneyFlow"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/search:
    get:
      operationId: search
      tags: [lists]
      summary: "Search by id, reference, party, amount or error"
      parameters:
        - {name: q, in: query, schema: {type: string}, description: "an id, reference or receipt in any case, a text that quotes a receipt, a party, phone number, name, amount, key, or a part of an error or its code; at most 1,000 bytes"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Found"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/events:
    get:
      operationId: events
      tags: [lists]
      summary: "Stream change notifications"
      description: "Server-sent events, at most one a second. changed lists the changed payments, incidents and actions. After reset, reload everything. The lists are authoritative."
      parameters:
        - {$ref: "#/components/parameters/LastEvent"}
      responses:
        "200":
          description: OK
          content:
            text/event-stream:
              schema: {type: string, description: "the data of changed is the schema Changes"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transfers:
    get:
      operationId: listTransfers
      tags: [lists]
      summary: "Payments"
      description: "With page or size, the request and response use Payment Hub EE's format; see transactionRequests for its parameters."
      parameters:
        - {name: requests, in: query, schema: {type: boolean}, description: "true: requests to pay and refunds, not payments"}
        - {name: state, in: query, schema: {type: string}, description: "comma-separated: RECEIVED, RESERVED, COMMITTED, ABORTED, IN_DOUBT; for requests RECEIVED, PENDING, ACCEPTED, REJECTED"}
        - {name: tenant, in: query, schema: {type: string}, description: "the payer's tenant, or the payee's for a deposit or a return"}
        - {name: payeeTenant, in: query, schema: {type: string}, description: "the payee's tenant"}
        - {name: anyTenant, in: query, schema: {type: string}, description: "the payer's or the payee's tenant"}
        - {name: createdBy, in: query, schema: {type: string}, description: "the name or the id of an API key, or a creator such as session:ada"}
        - {name: flow, in: query, schema: {type: string}, description: "the id of the process that the payment runs"}
        - {name: version, in: query, schema: {type: integer, minimum: 1}, description: "a version of that flow"}
        - {name: clientRefId, in: query, schema: {type: string}, description: "the caller's reference"}
        - {name: clientCorrelationId, in: query, schema: {type: string}, description: "the caller's X-CorrelationID"}
        - {name: batchId, in: query, schema: {type: string}, description: "batch"}
        - {name: reference, in: query, schema: {type: string}, description: "any id or reference, also of a scheme or ledger"}
        - {name: payer, in: query, schema: {type: string}, description: "identifier of the payer"}
        - {name: payee, in: query, schema: {type: string}, description: "identifier of the payee"}
        - {name: party, in: query, schema: {type: string}, description: "identifier of either, or the beginning of a holder's name"}
        - {name: amount, in: query, schema: {type: string}, description: "such as 10.50"}
        - {name: currency, in: query, schema: {type: string}, description: "such as USD"}
        - {name: error, in: query, schema: {type: string}, description: "the code that it was rejected with, such as INSUFFICIENT_FUNDS, or a part of the reason"}
        - {name: from, in: query, schema: {type: string}, description: "started at or after: 2026-01-31T12:00:00Z or a day"}
        - {name: to, in: query, schema: {type: string}, description: "started before"}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
        - {$ref: "#/components/parameters/Sort"}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/Total"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], additionalProperties: false, properties: {items: {type: array, items: {$ref: "#/components/schemas/Transfer"}}, next: {type: string}, total: {type: integer}, moreThanTotal: {type: boolean}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: checkTransfers
      tags: [payment-hub-ee]
      summary: "The states of many payments at once"
      parameters:
        - {name: page, in: query, schema: {type: integer}, description: "ignored"}
        - {name: size, in: query, schema: {type: integer}, description: "ignored"}
        - {$ref: "#/components/parameters/Tenant"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/StatusCheck"}
            example: {requestIds: [order-1]}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Page"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transfers.csv:
    get:
      operationId: exportTransfers
      tags: [lists]
      summary: "Payments as CSV"
      description: "The download has every payment that matches. A cell that a spreadsheet would read as a formula begins with an apostrophe. feeIncome is what the day's journal credits to fee-income for the payment."
      parameters:
        - {name: bom, in: query, schema: {type: boolean}, description: "true: begin with a byte order mark, which Excel needs to read UTF-8"}
        - {name: requests, in: query, schema: {type: boolean}, description: "true: requests to pay and refunds, not payments"}
        - {name: state, in: query, schema: {type: string}, description: "comma-separated: RECEIVED, RESERVED, COMMITTED, ABORTED, IN_DOUBT; for requests RECEIVED, PENDING, ACCEPTED, REJECTED"}
        - {name: tenant, in: query, schema: {type: string}, description: "the payer's tenant, or the payee's for a deposit or a return"}
        - {name: payeeTenant, in: query, schema: {type: string}, description: "the payee's tenant"}
        - {name: anyTenant, in: query, schema: {type: string}, description: "the payer's or the payee's tenant"}
        - {name: createdBy, in: query, schema: {type: string}, description: "the name or the id of an API key, or a creator such as session:ada"}
        - {name: flow, in: query, schema: {type: string}, description: "the id of the process that the payment runs"}
        - {name: version, in: query, schema: {type: integer, minimum: 1}, description: "a version of that flow"}
        - {name: clientRefId, in: query, schema: {type: string}, description: "the caller's reference"}
        - {name: clientCorrelationId, in: query, schema: {type: string}, description: "the caller's X-CorrelationID"}
        - {name: batchId, in: query, schema: {type: string}, description: "batch"}
        - {name: reference, in: query, schema: {type: string}, description: "any id or reference, also of a scheme or ledger"}
        - {name: payer, in: query, schema: {type: string}, description: "identifier of the payer"}
        - {name: payee, in: query, schema: {type: string}, description: "identifier of the payee"}
        - {name: party, in: query, schema: {type: string}, description: "identifier of either, or the beginning of a holder's name"}
        - {name: amount, in: query, schema: {type: string}, description: "such as 10.50"}
        - {name: currency, in: query, schema: {type: string}, description: "such as USD"}
        - {name: error, in: query, schema: {type: string}, description: "the code that it was rejected with, such as INSUFFICIENT_FUNDS, or a part of the reason"}
        - {name: from, in: query, schema: {type: string}, description: "started at or after: 2026-01-31T12:00:00Z or a day"}
        - {name: to, in: query, schema: {type: string}, description: "started before"}
      responses:
        "200":
          description: OK
          content:
            text/csv:
              schema: {type: string}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transfers/{id}:
    get:
      operationId: showTransfer
      tags: [lists]
      summary: "A payment's details"
      description: "By transaction id or process instance key. A scheme payment between two tenants of this hub has two instances with one id: use the key to select one, here and in actions."
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/TransferDetail"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transfers/{id}/record:
    get:
      operationId: showRecord
      tags: [lists]
      summary: "A payment's refunds, callback deliveries and journal"
      description: "Refunds come from the operations store. Callbacks and the journal come from the engine, which keeps them for engine.idempotency.retention."
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: The record
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PaymentRecord"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transfers/{id}/timeline:
    get:
      operationId: showTimeline
      tags: [lists]
      summary: "What has happened to a payment, and what it waits for"
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: The timeline
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Timeline"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/instances:
    get:
      operationId: listInstances
      tags: [lists]
      summary: "Process instances"
      parameters:
        - {name: state, in: query, schema: {type: string}, description: "ACTIVE, INCIDENT, COMPLETED or TERMINATED"}
        - {name: processDefinitionId, in: query, schema: {type: string}, description: "process id"}
        - {name: processDefinitionKey, in: query, schema: {type: string}, description: "one version of it"}
        - {name: parentProcessInstanceKey, in: query, schema: {type: string}, description: "the parent instance"}
        - {name: businessId, in: query, schema: {type: string}, description: "business id"}
        - {name: from, in: query, schema: {type: string}, description: "started at or after"}
        - {name: to, in: query, schema: {type: string}, description: "started before"}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
        - {$ref: "#/components/parameters/Sort"}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/Total"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], additionalProperties: false, properties: {items: {type: array, items: {$ref: "#/components/schemas/Instance"}}, next: {type: string}, total: {type: integer}, moreThanTotal: {type: boolean}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/instances/{key}:
    get:
      operationId: showInstance
      tags: [lists]
      summary: "An instance with its steps, variables and what it waits for"
      parameters:
        - {name: key, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/InstanceDetail"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/instances/{key}/history:
    get:
      operationId: showHistory
      tags: [lists]
      summary: "An instance's history, oldest first"
      parameters:
        - {name: key, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], additionalProperties: false, properties: {items: {type: array, items: {$ref: "#/components/schemas/Event"}}, next: {type: string}, total: {type: integer}, moreThanTotal: {type: boolean}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/definitions:
    get:
      operationId: listDefinitions
      tags: [lists]
      summary: "Process definitions"
      parameters:
        - {name: processDefinitionId, in: query, schema: {type: string}, description: "process id"}
        - {name: latest, in: query, schema: {type: boolean}, description: "true: only the latest version of each"}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
        - {$ref: "#/components/parameters/Sort"}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/Total"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], additionalProperties: false, properties: {items: {type: array, items: {$ref: "#/components/schemas/Definition"}}, next: {type: string}, total: {type: integer}, moreThanTotal: {type: boolean}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/definitions/{key}:
    get:
      operationId: showDefinition
      tags: [lists]
      summary: "A definition with counts per element"
      parameters:
        - {name: outcomes, in: query, schema: {type: boolean}, description: "adds how its newest payments have fared"}
        - {name: key, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DefinitionDetail"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/definitions/{key}/xml:
    get:
      operationId: definitionXML
      tags: [lists]
      summary: "The model as it was deployed"
      parameters:
        - {name: key, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/xml:
              schema: {type: string}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/definitions/{key}/rollback:
    get:
      operationId: planRollback
      tags: [lists]
      summary: "The files to deploy for a rollback to this version; nothing is changed"
      parameters:
        - {name: key, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [files, restores, warnings]
                properties:
                  files:
                    type: array
                    description: "the process, and all that it binds to its deployment"
                    items:
                      type: object
                      required: [name, text]
                      properties:
                        name: {type: string}
                        text: {type: string}
                  restores:
                    type: array
                    description: "the versions in those files"
                    items:
                      type: object
                      required: [kind, id, version]
                      properties:
                        kind: {type: string, enum: [process, decision, form, resource]}
                        id: {type: string}
                        version: {type: integer}
                  warnings: {type: array, items: {type: string}, description: "what the rollback does not undo"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/lint:
    post:
      operationId: lintModels
      tags: [lists]
      summary: "The warnings of payhub lint about the files of one deployment; nothing is changed"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [files]
              properties:
                files:
                  type: array
                  items:
                    type: object
                    required: [name, text]
                    properties:
                      name: {type: string}
                      text: {type: string}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [warnings]
                properties:
                  warnings: {type: array, items: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/jobs:
    get:
      operationId: listJobs
      tags: [lists]
      summary: "Open jobs"
      parameters:
        - {name: type, in: query, schema: {type: string}, description: "job type"}
        - {name: worker, in: query, schema: {type: string}, description: "the worker that activated it"}
        - {name: processDefinitionId, in: query, schema: {type: string}, description: "process id"}
        - {name: processInstanceKey, in: query, schema: {type: string}, description: "instance"}
        - {name: failed, in: query, schema: {type: boolean}, description: "true: those without retries left"}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
        - {$ref: "#/components/parameters/Sort"}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/Total"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], additionalProperties: false, properties: {items: {type: array, items: {$ref: "#/components/schemas/Job"}}, next: {type: string}, total: {type: integer}, moreThanTotal: {type: boolean}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/cluster:
    get:
      operationId: showCluster
      tags: [lists]
      summary: "Cluster health: nodes, leaders and exporters"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Cluster"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/doctor:
    get:
      operationId: showDiagnosis
      tags: [lists]
      summary: "What is unsafe or missing in the installation, with each fix"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Diagnosis"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/job-types:
    get:
      operationId: listJobTypes
      tags: [lists]
      summary: "Job types and their workers"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], additionalProperties: false, properties: {items: {type: array, items: {$ref: "#/components/schemas/JobType"}}, next: {type: string}, total: {type: integer}, moreThanTotal: {type: boolean}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/incidents:
    get:
      operationId: listIncidents
      tags: [lists]
      summary: "Incidents"
      parameters:
        - {name: state, in: query, schema: {type: string}, description: "OPEN or RESOLVED"}
        - {name: processDefinitionId, in: query, schema: {type: string}, description: "process id"}
        - {name: processInstanceKey, in: query, schema: {type: string}, description: "instance"}
        - {name: elementId, in: query, schema: {type: string}, description: "element"}
        - {name: errorType, in: query, schema: {type: string}, description: "such as JOB_NO_RETRIES"}
        - {name: error, in: query, schema: {type: string}, description: "a part of the text"}
        - {name: from, in: query, schema: {type: string}, description: "at or after"}
        - {name: to, in: query, schema: {type: string}, description: "before"}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
        - {$ref: "#/components/parameters/Sort"}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/Total"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], additionalProperties: false, properties: {items: {type: array, items: {$ref: "#/components/schemas/Incident"}}, next: {type: string}, total: {type: integer}, moreThanTotal: {type: boolean}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/timers:
    get:
      operationId: listTimers
      tags: [lists]
      summary: "Pending timers, earliest first"
      parameters:
        - {name: processInstanceKey, in: query, schema: {type: string}, description: "instance"}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
        - {$ref: "#/components/parameters/Sort"}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/Total"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], additionalProperties: false, properties: {items: {type: array, items: {$ref: "#/components/schemas/Timer"}}, next: {type: string}, total: {type: integer}, moreThanTotal: {type: boolean}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/messages:
    get:
      operationId: listMessages
      tags: [lists]
      summary: "Buffered messages"
      parameters:
        - {name: name, in: query, schema: {type: string}, description: "message name"}
        - {name: correlationKey, in: query, schema: {type: string}, description: "correlation key"}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
        - {$ref: "#/components/parameters/Sort"}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/Total"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], additionalProperties: false, properties: {items: {type: array, items: {$ref: "#/components/schemas/Message"}}, next: {type: string}, total: {type: integer}, moreThanTotal: {type: boolean}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/inbox:
    get:
      operationId: listInbox
      tags: [lists]
      summary: "Inbound messages"
      parameters:
        - {name: outcome, in: query, schema: {type: string}, description: "the outcome"}
        - {name: tenant, in: query, schema: {type: string}, description: "the tenant"}
        - {name: open, in: query, schema: {type: boolean}, description: "true: only those in the exception queue"}
        - {name: age, in: query, schema: {type: string}, description: "minimum age, such as 10m"}
        - {name: withoutBreaks, in: query, schema: {type: boolean}, description: "true: leave out the entries of reconciliation breaks"}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
        - {$ref: "#/components/parameters/Sort"}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/Total"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], additionalProperties: false, properties: {items: {type: array, items: {$ref: "#/components/schemas/Inbound"}}, next: {type: string}, total: {type: integer}, moreThanTotal: {type: boolean}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/inbox/{key}:
    get:
      operationId: showInbox
      tags: [lists]
      summary: "An inbound message with candidate payments"
      parameters:
        - {name: key, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Inbound"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/breaks:
    get:
      operationId: listBreakCases
      tags: [lists]
      summary: "Breaks of all runs, each once"
      parameters:
        - {name: tenant, in: query, schema: {type: string}, description: "the tenant that was reconciled"}
        - {name: date, in: query, schema: {type: string}, description: "the day whose run found it first"}
        - {name: state, in: query, schema: {type: string}, description: "OPEN, CLEARED or CLOSED"}
        - {name: kind, in: query, schema: {type: string}, description: "the kind of break"}
        - {name: source, in: query, schema: {type: string}, description: "books or statement"}
        - {name: place, in: query, schema: {type: string}, description: "books, tenants or rail:ID"}
        - {name: transactionId, in: query, schema: {type: string}, description: "the payment's id, or the reference of a row or posting without one"}
        - {name: owner, in: query, schema: {type: string}, description: "its owner"}
        - {name: unassigned, in: query, schema: {type: boolean}, description: "true: only those without an owner"}
        - {name: age, in: query, schema: {type: string}, description: "minimum age, such as 24h"}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
        - {$ref: "#/components/parameters/Sort"}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/Total"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/BreakCase"}}, next: {type: string}, total: {type: integer}, moreThanTotal: {type: boolean}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/breaks/{id}:
    get:
      operationId: showBreakCase
      tags: [lists]
      summary: "A break with its notes"
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/BreakCase"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/breaks/assign:
    post:
      operationId: assignBreaks
      tags: [actions]
      summary: "Give breaks an owner"
      description: "An empty assignee removes the owner."
      parameters:
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/BreakSelection"}
            example: {ids: [3f9a], assignee: amina, reason: she has the statement}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/breaks/note:
    post:
      operationId: noteBreaks
      tags: [actions]
      summary: "Add a note to breaks"
      description: "The reason is the note."
      parameters:
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/BreakSelection"}
            example: {ids: [3f9a], reason: the provider is looking into it}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/breaks/dismiss:
    post:
      operationId: dismissBreaks
      tags: [actions]
      summary: "Close breaks without moving money"
      description: "The action must be among the actions of each break."
      parameters:
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/BreakSelection"}
            example: {ids: [3f9a], reason: corrected by the bank}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/breaks/book:
    post:
      operationId: bookBreaks
      tags: [actions]
      summary: "Book the statement rows of breaks"
      description: "The kind must be among the bookings of each break's item. It always needs an approval."
      parameters:
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/BookingRequest"}
            example: {ids: [3f9a], as: charge, reason: stamp duty}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/breaks/reverse:
    post:
      operationId: reverseBookings
      tags: [actions]
      summary: "Reverse the bookings of breaks"
      description: "Each difference opens as a new break. A credit or a return has moved money, and gets 409. It always needs an approval."
      parameters:
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/BreakSelection"}
            example: {ids: [3f9a], reason: it was no charge}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/booking-rules/{tenant}/{id}/end:
    post:
      operationId: endBookingRule
      tags: [actions]
      summary: "Stop a rule from booking later statements"
      description: "The id is that of the break whose booking made the rule."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], additionalProperties: false, properties: {reason: {type: string}}}
            example: {reason: the duty is abolished}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/booking-rules/{tenant}:
    get:
      operationId: listBookingRules
      tags: [lists]
      summary: "The bookings whose rules are in force"
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/BookingRule"}}, next: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/day-closes/{tenant}/{date}/items:
    get:
      operationId: listDayItems
      tags: [lists]
      summary: "The payments, rows and bookings within one figure, as of the day's latest run"
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: date, in: path, required: true, schema: {type: string}}
        - {name: place, in: query, schema: {type: string}, description: "as in an entry of the day; needed, like currency and category"}
        - {name: currency, in: query, schema: {type: string}}
        - {name: category, in: query, schema: {type: string}, description: "that of an entry, or inFlight"}
        - {$ref: "#/components/parameters/After"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/DayItem"}}, next: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/statement-layouts/{tenant}:
    get:
      operationId: listStatementLayouts
      tags: [lists]
      summary: "A tenant's saved layouts, each with its name in saveAs"
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Statement"}}, next: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/statement-layouts/{tenant}/delete:
    post:
      operationId: deleteStatementLayout
      tags: [actions]
      summary: "Delete a saved layout"
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [name], additionalProperties: false, properties: {name: {type: string}}}
            example: {name: acme}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [name], properties: {name: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/statements/preview:
    post:
      operationId: previewStatement
      tags: [actions]
      summary: "The first 40 and the last 10 rows of a file as they are read, and their cells"
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [tenantId, statement], additionalProperties: false, properties: {tenantId: {type: string}, date: {type: string}, statement: {$ref: "#/components/schemas/Statement"}}}
            example: {tenantId: greenbank, statement: {content: QmVsZWc7U29sbAo=}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [headings, rows], properties: {problem: {type: string}, layout: {type: string, description: "the saved layout that fits"}, table: {$ref: "#/components/schemas/StatementTable"}, read: {type: array, items: {type: object, required: [line, amount, currency], properties: {line: {type: integer}, date: {type: string}, day: {type: string}, references: {type: array, items: {type: string}}, amount: {type: string}, currency: {type: string}, status: {type: string}}}}, columns: {type: object, additionalProperties: {type: string}}, headings: {type: array, items: {type: string}}, rows: {type: array, items: {type: array, items: {type: string}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/breaks/compensate:
    post:
      operationId: compensateBreaks
      tags: [actions]
      summary: "Debit the payers of aborted payments that were paid"
      description: "The action must be among the actions of each break. It always needs an approval."
      parameters:
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/BreakSelection"}
            example: {ids: [3f9a], reason: corrected by the bank}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/breaks/refund:
    post:
      operationId: refundBreaks
      tags: [actions]
      summary: "Reverse the credits of aborted payments"
      description: "The action must be among the actions of each break. It always needs an approval."
      parameters:
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/BreakSelection"}
            example: {ids: [3f9a], reason: corrected by the bank}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/day-closes/{tenant}:
    get:
      operationId: listDayCloses
      tags: [lists]
      summary: "The days that are reconciled or signed, newest first"
      parameters:
        - {name: from, in: query, schema: {type: string, format: date}, description: "the first day"}
        - {name: to, in: query, schema: {type: string, format: date}, description: "the last day"}
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/DayLine"}}, next: {type: string}, total: {type: integer}, moreThanTotal: {type: boolean}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/day-closes/{tenant}/{date}:
    get:
      operationId: showDayClose
      tags: [lists]
      summary: "The positions and the journal of a day"
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: date, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DayClose"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/day-closes/{tenant}/{date}/positions.csv:
    get:
      operationId: exportDayPositions
      tags: [lists]
      summary: "The positions of a day, or a report as of a signed day"
      parameters:
        - {name: report, in: query, schema: {type: string, enum: [trial-balance, ages]}, description: "exports this in place of the positions"}
        - {name: from, in: query, schema: {type: string, format: date}, description: "exports the signed days from this one on"}
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: date, in: path, required: true, schema: {type: string}}
        - {name: bom, in: query, schema: {type: boolean}, description: "true: begin with a byte order mark, which Excel needs to read UTF-8"}
      responses:
        "200":
          description: OK
          content:
            text/csv:
              schema: {type: string}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/day-closes/{tenant}/{date}/journal.csv:
    get:
      operationId: exportDayJournal
      tags: [lists]
      summary: "The journal of a day for the general ledger"
      parameters:
        - {name: from, in: query, schema: {type: string, format: date}, description: "exports the signed days from this one on"}
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: date, in: path, required: true, schema: {type: string}}
        - {name: bom, in: query, schema: {type: boolean}, description: "true: begin with a byte order mark, which Excel needs to read UTF-8"}
      responses:
        "200":
          description: OK
          content:
            text/csv:
              schema: {type: string}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/day-closes/{tenant}/{date}/close.xlsx:
    get:
      operationId: exportDayClose
      tags: [lists]
      summary: "The summary, positions, journal and later changes of a day, and the reports of a signed one"
      parameters:
        - {name: from, in: query, schema: {type: string, format: date}, description: "exports the signed days from this one on"}
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: date, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/vnd.openxmlformats-officedocument.spreadsheetml.sheet:
              schema: {type: string, format: binary}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/day-closes/{tenant}/{date}/sign:
    post:
      operationId: signDay
      tags: [actions]
      summary: "Give a day its first signature"
      description: "The approval of the action is the second signature. The action carries the figures."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: date, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], additionalProperties: false, properties: {reason: {type: string}, reconciliationId: {type: string, description: "the run whose figures you have checked"}}}
            example: {reason: checked against the bank}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/tenants:
    get:
      operationId: listTenants
      tags: [lists]
      summary: "The tenants that the caller may read"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {type: object, required: [id, ledger], properties: {id: {type: string}, ledger: {type: boolean, description: "this node has its built-in ledger"}}}}, next: {type: string}, total: {type: integer}, moreThanTotal: {type: boolean}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/instances/{key}/payment:
    get:
      operationId: paymentOfInstance
      tags: [lists]
      summary: "The payment that an instance runs or was called for"
      parameters:
        - {name: key, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, additionalProperties: false, properties: {payment: {$ref: "#/components/schemas/Transfer"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/reconciliations:
    get:
      operationId: listReconciliations
      tags: [lists]
      summary: "Reconciliation runs"
      parameters:
        - {name: tenant, in: query, schema: {type: string}}
        - {name: date, in: query, schema: {type: string, format: date}}
        - {name: state, in: query, schema: {type: string}, description: "RUNNING, CLEAN, BREAKS or FAILED"}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
        - {$ref: "#/components/parameters/Sort"}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/Total"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Reconciliations"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: startReconciliation
      tags: [actions]
      summary: "Compare a tenant's day with its books and, optionally, with a statement"
      description: "Needs the permission repair, and no reason. Poll the run until its state is not RUNNING. A statement that cannot be read makes the run FAILED."
      parameters:
        - {name: dryRun, in: query, schema: {type: boolean}, description: "true: store nothing but the report"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ReconciliationRequest"}
            example: {tenantId: greenbank, date: "2026-05-31"}
      responses:
        "202":
          description: The run is stored and queued
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Reconciliation"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/reconciliations/{id}:
    get:
      operationId: showReconciliation
      tags: [lists]
      summary: "The progress of a reconciliation run, or its result"
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Reconciliation"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/reconciliations/{id}/breaks:
    get:
      operationId: listBreaks
      tags: [lists]
      summary: "The breaks of a run, in the order of its report"
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {name: kind, in: query, schema: {$ref: "#/components/schemas/BreakKind"}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
        - {$ref: "#/components/parameters/Sort"}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/Total"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Breaks"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/reconciliations/{id}/withdraw:
    post:
      operationId: withdrawStatement
      tags: [actions]
      summary: "Withdraw the statement of a run"
      description: "Its day is reconciled again without it. With open breaks, it needs the approval that a dismissal needs."
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], additionalProperties: false, properties: {reason: {type: string}}}
            example: {reason: it was the wrong file}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/reconciliations/{id}/accept:
    post:
      operationId: acceptStatement
      tags: [actions]
      summary: "Reconcile a day with the statement of a held run"
      description: "It always needs an approval. Only the uploader of the file can request it."
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], additionalProperties: false, properties: {reason: {type: string}}}
            example: {reason: downloaded from the bank's portal}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/reconciliations/{id}/report.csv:
    get:
      operationId: exportReconciliation
      tags: [lists]
      summary: "The totals, warnings and breaks of a finished run"
      description: "The column record is total, explained, warning or break. A cell that a spreadsheet would read as a formula begins with an apostrophe."
      parameters:
        - {name: bom, in: query, schema: {type: boolean}, description: "true: begin with a byte order mark, which Excel needs to read UTF-8"}
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            text/csv:
              schema: {type: string}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/restrictions:
    get:
      operationId: listRestrictions
      tags: [lists]
      summary: "The routes that the caller may not use, or only for some tenants"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Restriction"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/action-kinds:
    get:
      operationId: listActionKinds
      tags: [lists]
      summary: "The kinds of operator actions, with their safeguards"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/ActionKind"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/actions:
    get:
      operationId: listActions
      tags: [lists]
      summary: "Operator actions and pending approvals"
      parameters:
        - {name: state, in: query, schema: {type: string}, description: "WAITING, RUNNING, DONE, PARTLY, FAILED, REFUSED, EXPIRED, SUSPENDED or CANCELLED"}
        - {name: kind, in: query, schema: {type: string}, description: "a value of the schema Kind, such as refund or decide"}
        - {name: by, in: query, schema: {type: string}, description: "the operator"}
        - {name: target, in: query, schema: {type: string}, description: "a transaction id, or the key of an instance, incident or message"}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
        - {$ref: "#/components/parameters/Sort"}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/Total"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], additionalProperties: false, properties: {items: {type: array, items: {$ref: "#/components/schemas/Action"}}, next: {type: string}, total: {type: integer}, moreThanTotal: {type: boolean}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/actions/{id}:
    get:
      operationId: showAction
      tags: [lists]
      summary: "An action's current state"
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Action"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/errorcode:
    get:
      operationId: listErrorCodes
      tags: [lists]
      summary: "Payment error codes"
      parameters:
        - {name: by, in: query, schema: {type: string}, description: "errorCode, recoverable or transactionType"}
        - {name: value, in: query, schema: {type: string}, description: "its value"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: array, items: {$ref: "#/components/schemas/ErrorCode"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/errorcode/filter:
    get:
      operationId: filterErrorCodes
      tags: [payment-hub-ee]
      summary: "Filter error codes"
      parameters:
        - {name: by, in: query, schema: {type: string}, description: "errorCode, recoverable or transactionType"}
        - {name: value, in: query, schema: {type: string}, description: "its value"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: array, items: {$ref: "#/components/schemas/ErrorCode"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/errorcode/{id}:
    get:
      operationId: showErrorCode
      tags: [lists]
      summary: "An error code by number or name"
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ErrorCode"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transfers/{id}/retry:
    post:
      operationId: retryTransfer
      tags: [actions]
      summary: "Retry a payment's stuck step"
      description: "Resolves every open incident of the payment and its called flows, and retries their jobs."
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Mending"}
            example: {reason: the ledger is back}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transfers/{id}/decide:
    post:
      operationId: decideTransfer
      tags: [actions]
      summary: "Decide the outcome of an operation that is in doubt or pending"
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Decision"}
            example: {decision: done, reference: "4711", reason: seen in the ledger}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transfers/{id}/refund:
    post:
      operationId: refundTransfer
      tags: [actions]
      summary: "Refund a payment"
      description: "A separate payment from the payee's tenant, up to the amount paid. A part that equals an earlier refund needs an approval."
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Refund"}
            example: {reason: paid twice}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transfer/{id}/refund:
    post:
      operationId: refundPayment
      tags: [actions]
      summary: "Refund a payment (Payment Hub EE format)"
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Refund"}
            example: {comment: paid twice}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/incidents/resolve:
    post:
      operationId: resolveIncidents
      tags: [actions]
      summary: "Resolve many incidents"
      description: "Up to 1000, with a result for each."
      parameters:
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ManyIncidents"}
            example: {filter: {errorType: JOB_NO_RETRIES}, reason: the ledger is back}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/incidents/{key}/resolve:
    post:
      operationId: resolveIncident
      tags: [actions]
      summary: "Resolve an incident"
      description: "Sets the variables, then retries the job."
      parameters:
        - {name: key, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Mending"}
            example: {reason: the ledger is back, retries: 3}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/ledgers/{tenant}/accounts/{account}/entries:
    get:
      operationId: listEntries
      tags: [lists]
      summary: "List the debits and credits of an account in a built-in ledger"
      description: "For operators only."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: account, in: path, required: true, schema: {type: string}}
        - {name: order, in: query, schema: {type: string, enum: [asc, desc], default: asc}, description: "desc is newest first"}
        - {name: from, in: query, schema: {type: string}, description: "at or after this time or UTC date"}
        - {name: to, in: query, schema: {type: string}, description: "before this time or UTC date"}
        - {$ref: "#/components/parameters/After"}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        "200":
          description: One page
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/LedgerEntry"}}, next: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/ledgers/{tenant}/accounts:
    get:
      operationId: listAccounts
      tags: [lists]
      summary: "List the accounts of a built-in ledger"
      description: "For operators only. Sorted by account."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/After"}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        "200":
          description: One page
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/LedgerAccount"}}, next: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: openAccount
      tags: [actions]
      summary: "Open an empty account"
      description: "Repeating it with the same details changes nothing."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {allOf: [{$ref: "#/components/schemas/AccountDetails"}, {type: object, required: [reason, account, aliases], properties: {reason: {type: string}, account: {type: string}}}]}
            example: {reason: new customer, account: ada-1, displayName: Ada Obi, currency: USD, aliases: [{partyIdType: MSISDN, partyIdentifier: "27710100001"}]}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/ledgers/{tenant}/accounts/{account}/fund:
    post:
      operationId: fundAccount
      tags: [actions]
      summary: "Add money from outside the hub"
      description: "Each reference funds once. Needs approval whenever operations.fourEyes is not empty."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: account, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason, reference, amount], properties: {reason: {type: string}, reference: {type: string, maxLength: 100}, amount: {$ref: "#/components/schemas/Amount"}}}
            example: {reason: cash deposit, reference: deposit-17, amount: {amount: "100.00", currency: USD}}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/places:
    get:
      operationId: listPlaces
      tags: [actions]
      summary: "List the account systems and rails with their health and backlog"
      description: "The backlog, its oldest payment and a pause are those of the whole hub. The rest is what this node has seen."
      responses:
        "200":
          description: The places.
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Place"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/places/{tenant}/confirm-move:
    post:
      operationId: confirmMove
      tags: [actions]
      summary: "Confirm that a place is the same system at a new address"
      description: "Its open payments continue there. Under maker-checker it always needs an approval."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties: {reason: {type: string}, rail: {type: string, description: "omit it for the account system"}}
            example: {rail: acme, reason: the adapter has a new host name}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/ledgers/{tenant}/resume:
    post:
      operationId: resumeLedger
      tags: [actions]
      summary: "End the stop of a built-in ledger that was set back"
      description: "A repair first writes what the ledger has lost. The action always needs an approval."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, decision]
              properties: {reason: {type: string}, decision: {type: string, enum: [repair, accept-loss]}}
            example: {decision: repair, reason: the database was restored}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/settings:
    get:
      operationId: listSettings
      tags: [actions]
      summary: "List the versions of the tenants' settings, newest first"
      responses:
        "200":
          description: The versions. There are none while each node's file applies.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items:
                    type: array
                    items:
                      type: object
                      properties:
                        version: {type: integer}
                        digest: {type: string, description: "the SHA-256 of the document"}
                        actionId: {type: string}
                        by: {type: string}
                        reason: {type: string}
                        requestedAt: {type: string, format: date-time}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: applySettings
      tags: [actions]
      summary: "Replace the tenants' settings on all nodes"
      description: "It needs the role administrator. Under maker-checker it always needs an approval."
      parameters:
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                reason: {type: string}
                document: {type: string, description: "YAML or JSON text with hub.tenants"}
                version: {type: integer, description: "in place of document: the version to roll back to"}
                allowMove: {type: boolean, description: "a place with open payments may get another address"}
            example: {document: "hub: {tenants: [greenbank, bluebank]}", reason: bluebank joins}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/rails:
    get:
      operationId: listRails
      tags: [actions]
      summary: "List the rails with their health"
      description: "The pause and the open payments are those of the whole hub. The other figures are what this node has seen."
      responses:
        "200":
          description: The rails.
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Rail"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/webhooks/{tenant}/{id}/deliveries:
    get:
      operationId: listDeliveries
      tags: [lists]
      summary: "List the deliveries of a webhook"
      description: "Newest first. Of each event, a viewer gets only its type, its time, and the id, state and amount of its payment."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: id, in: path, required: true, schema: {type: string}}
        - {name: state, in: query, schema: {type: string, enum: [pending, succeeded, failed]}, description: "failed includes those that are still retried"}
        - {name: event, in: query, schema: {type: string}, description: "the id of one delivery"}
        - {$ref: "#/components/parameters/After"}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 200, default: 50}}
      responses:
        "200":
          description: One page
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Delivery"}}, next: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/webhooks/{tenant}/{id}/deliveries/{event}/resend:
    post:
      operationId: resendDelivery
      tags: [actions]
      summary: "Send an event to a webhook again"
      description: "The delivery is due at once, and its retries start anew. It needs no approval."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: id, in: path, required: true, schema: {type: string}}
        - {name: event, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/Operator"}
      responses:
        "200":
          description: The delivery before the new attempt.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Delivery"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/webhooks:
    get:
      operationId: listWebhooks
      tags: [actions]
      summary: "List the webhooks with their creators"
      description: "The list has one page. A viewer gets only the scheme and the host of each URL."
      parameters:
        - {name: tenant, in: query, schema: {type: string}}
        - {name: createdBy, in: query, description: "such as key:shop", schema: {type: string}}
      responses:
        "200":
          description: The webhooks, oldest first.
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Webhook"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/webhooks/{tenant}/{id}/disable:
    post:
      operationId: disableWebhook
      tags: [actions]
      summary: "Disable a webhook"
      description: "Nothing more is sent to it. It cannot be enabled again."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], properties: {reason: {type: string}}}
            example: {reason: the receiver is unknown}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/api-keys:
    get:
      operationId: listKeys
      tags: [actions]
      summary: "List the API keys of payment clients"
      description: "Those that were issued this year or the last, and those in the key file of the node that responds."
      parameters:
        - {name: tenant, in: query, schema: {type: string}}
      responses:
        "200":
          description: The keys by tenant, client and expiry.
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/ClientKey"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/api-keys/{tenant}/{key}/issue:
    post:
      operationId: issueKey
      tags: [actions]
      summary: "Issue an API key to a payment client"
      description: "Make the key yourself, as phk_ID_SECRET: ID has 8 random characters of a-z and 2-7, and SECRET has 26 of A-Z and 2-7. Send only its hash. The key is valid once a second user has approved."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: key, in: path, required: true, description: "the name of the client", schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, id, sha256]
              properties:
                reason: {type: string}
                id: {type: string, description: "the first 12 characters of the key"}
                sha256: {type: string, description: "of the whole key, in lower-case hex"}
                days: {type: integer, description: "the key's lifetime from the request on: 90 by default, and at most 365"}
                accounts: {type: array, items: {type: string}, description: "limits the key, such as ACCOUNT_ID/green-shop"}
                readOnly: {type: boolean}
            example: {reason: a new shop, id: phk_abcdefgh, sha256: e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/api-keys/{tenant}/{key}/rotate:
    post:
      operationId: rotateKey
      tags: [actions]
      summary: "Replace a client's issued keys"
      description: "Issues a key with the limits of the client's last one. The earlier ones expire after the overlap."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: key, in: path, required: true, description: "the name of the client", schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, id, sha256]
              properties:
                reason: {type: string}
                id: {type: string, description: "the first 12 characters of the key"}
                sha256: {type: string, description: "of the whole key, in lower-case hex"}
                days: {type: integer, description: "the key's lifetime from the request on: 90 by default, and at most 365"}
                overlapSeconds: {type: integer, description: "from the approval on: a day by default, and at most 30 days"}
                accounts: {type: array, items: {type: string}, description: "replace those of the last key"}
            example: {reason: it expires soon, id: phk_ijklmnop, sha256: e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/api-keys/{tenant}/{key}/revoke:
    post:
      operationId: revokeKey
      tags: [actions]
      summary: "Revoke issued keys"
      description: "Every node rejects them within seconds."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: key, in: path, required: true, description: "the id of a key, or the name of a client for all its issued keys", schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], properties: {reason: {type: string}}}
            example: {reason: the key has leaked}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/api-keys/{tenant}/{key}/leftovers:
    get:
      operationId: listKeyLeftovers
      tags: [actions]
      summary: "List what continues without an API key"
      description: "Its webhooks, its scheduled, running and held batches, its active agreements, and its payments that can still be cancelled."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: key, in: path, required: true, description: "the name or the id of the key", schema: {type: string}}
      responses:
        "200":
          description: Up to 1,000 of them.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Leftovers"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/api-keys/{tenant}/{key}/stop:
    post:
      operationId: stopKey
      tags: [actions]
      summary: "Stop what continues without an API key"
      description: "Disables the listed webhooks, and cancels the listed batches, agreements and payments."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: key, in: path, required: true, description: "the name or the id of the key", schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], properties: {reason: {type: string}}}
            example: {reason: the key has leaked}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/recovery:
    post:
      operationId: recover
      tags: [actions]
      summary: "Recover what happened after the restored backup"
      description: "It reads the operations store from before the restore. Then the restored payments and batches continue."
      parameters:
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], properties: {reason: {type: string}, since: {type: string, format: date-time}}}
            example: {reason: restored after the fire}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/recovery/skip:
    post:
      operationId: skipRecovery
      tags: [actions]
      summary: "Declare that there is nothing to recover"
      description: "The restored payments and batches continue, also any that were cancelled after the backup."
      parameters:
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], properties: {reason: {type: string}}}
            example: {reason: restored after the fire}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/rails/{tenant}/{rail}/pause:
    post:
      operationId: pauseRail
      tags: [actions]
      summary: "Pause a rail"
      description: "Nothing more is sent. Payouts take their next rail, or wait with their money held."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: rail, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], properties: {reason: {type: string}}}
            example: {reason: maintenance at the provider}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/rails/{tenant}/{rail}/resume:
    post:
      operationId: resumeRail
      tags: [actions]
      summary: "Resume a rail"
      description: "The payouts that have waited are sent within a minute."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: rail, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], properties: {reason: {type: string}}}
            example: {reason: the float is topped up}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/rails/{tenant}/{rail}/register:
    post:
      operationId: registerRail
      tags: [actions]
      summary: "Register the hub's addresses with a rail's provider"
      description: "M-PESA accepts one registration of a shortcode in production."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: rail, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], properties: {reason: {type: string}}}
            example: {reason: go-live}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/submissions:
    get:
      operationId: listSubmissions
      tags: [actions]
      summary: "List the rails' submissions, newest first"
      parameters:
        - {name: open, in: query, description: "true: only those that have not ended", schema: {type: boolean}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
      responses:
        "200":
          description: The submissions.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: "#/components/schemas/Submission"}}, next: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/submissions/{tenant}/{rail}/{id}:
    get:
      operationId: showSubmission
      tags: [actions]
      summary: "Show a submission with its history and a page of its members"
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: rail, in: path, required: true, schema: {type: string}}
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
      responses:
        "200":
          description: The submission.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SubmissionDetail"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/submissions/{tenant}/{rail}/{id}/seal:
    post:
      operationId: sealSubmission
      tags: [actions]
      summary: "Seal a submission before its cut-off"
      description: "Its payouts can no longer be cancelled."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: rail, in: path, required: true, schema: {type: string}}
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], properties: {reason: {type: string}}}
            example: {reason: the bank closes early}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/submissions/{tenant}/{rail}/{id}/decide:
    post:
      operationId: decideSubmission
      tags: [actions]
      summary: "Decide all members of a submission that have no outcome"
      description: "The submission lists the decisions that it allows."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: rail, in: path, required: true, schema: {type: string}}
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason, decision], properties: {reason: {type: string}, decision: {type: string, enum: [received, resend, done, rejected]}}}
            example: {reason: the portal lists it, decision: received}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/submissions/{tenant}/{rail}/{id}/download:
    post:
      operationId: downloadSubmission
      tags: [actions]
      summary: "Download the file of a submission"
      description: "This counts as sending a copy."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: rail, in: path, required: true, schema: {type: string}}
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object}
            example: {}
      responses:
        "200":
          description: The file.
          content:
            application/json:
              schema: {type: object, required: [name, mediaType, content], properties: {name: {type: string}, mediaType: {type: string}, content: {type: string, format: byte}, checksum: {$ref: "#/components/schemas/Checksums"}, warning: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/rails/{tenant}/{rail}/responses:
    post:
      operationId: uploadResponse
      tags: [actions]
      summary: "Apply a provider's response, statement or return"
      description: "The preview and the action say what the file does. It may have 32 MiB."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: rail, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason, name, content], properties: {reason: {type: string}, name: {type: string}, content: {type: string, format: byte}}}
            example: {reason: from the portal, name: status.xml, content: PERvY3VtZW50Lz4=}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/rails/{tenant}/{rail}/responses/{id}:
    get:
      operationId: showResponse
      tags: [actions]
      summary: "Download a response by the fileId of its action or its message in the inbox"
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: rail, in: path, required: true, schema: {type: string}}
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: The file.
          content:
            application/octet-stream:
              schema: {type: string, format: binary}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/suspense:
    get:
      operationId: listSuspense
      tags: [actions]
      summary: "The payments that still have money in suspense, oldest first"
      parameters:
        - {name: tenant, in: query, schema: {type: string}}
        - {name: limit, in: query, schema: {type: integer}}
        - {name: after, in: query, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Transfer"}}, next: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transfers/{id}/assign:
    post:
      operationId: assignTransfer
      tags: [actions]
      summary: "Move a payment's money from the suspense account to an account"
      description: "It needs an approval whenever operations.fourEyes is set. Money leaves suspense once, unless a refund of the assignment puts it back. Without amount, all that is left is assigned."
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason, account], properties: {reason: {type: string}, account: {type: string}, amount: {type: string}}}
            example: {reason: the customer mistyped it, account: green-1}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transfers/{id}/correct:
    post:
      operationId: correctTransfer
      tags: [actions]
      summary: "Move money that a payment has credited"
      description: "It always needs an approval. Without leg it takes the credit of the payee, and without amount all that is left of it. to is source to undo an assignment, a correction, a recovery or a write-off, and position if the money never came from the rail that reported it."
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], properties: {reason: {type: string}, leg: {type: string}, amount: {type: string}, byHand: {type: boolean, description: "staff have posted the debit, at a loan or a credit-only system"}, owed: {type: boolean, description: "the account has spent the money, and owes it as a receivable"}, to: {type: string, enum: [account, suspense, position, source, write-off], default: account}, account: {type: string}, break: {type: string, description: "a break with another amount, whose difference is settled with the customer. It stands in place of to, leg and amount"}}}
            example: {reason: the payer typed another account, account: green-1}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transfers/{id}/recover:
    post:
      operationId: recoverReceivable
      tags: [actions]
      summary: "Debit an account for a receivable"
      description: "It always needs an approval. Without leg it takes the first open receivable of the payment, and without amount all that is owed."
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], properties: {reason: {type: string}, leg: {type: string}, amount: {type: string}, byHand: {type: boolean, description: "staff have posted the debit, at a loan or a credit-only system"}, account: {type: string}, from: {type: string, description: "in place of account: a payment whose money is in suspense"}}}
            example: {reason: the customer pays from another account, account: green-1}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transfers/{id}/write-off:
    post:
      operationId: writeOffReceivable
      tags: [actions]
      summary: "Write off a receivable"
      description: "It always needs an approval. Without leg it takes the first open receivable of the payment, and without amount all that is owed."
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], properties: {reason: {type: string}, leg: {type: string}, amount: {type: string}}}
            example: {reason: the account is closed}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transfers/{id}/pay-again:
    post:
      operationId: payAgain
      tags: [actions]
      summary: "Pay a failed start again"
      description: "It always needs an approval. It repeats an ABORTED payment that a flow, a hook or an agreement has started, once."
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], properties: {reason: {type: string}}}
            example: {reason: the account system is back}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transfers/{id}/money:
    get:
      operationId: showWhereabouts
      tags: [lists]
      summary: "Where a payment's money is now, with every linked payment"
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Whereabouts"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/rejections:
    get:
      operationId: listRejections
      tags: [lists]
      summary: "The requests of payment clients and rails that payhub has rejected, newest first"
      description: "The latest 1,000 of each caller are kept for seven days."
      parameters:
        - {name: requestId, in: query, schema: {type: string}, description: "the X-Request-Id of the response"}
        - {name: caller, in: query, schema: {type: string}, description: "such as key:NAME, rail:ID or anonymous"}
        - {name: tenant, in: query, schema: {type: string}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/RejectedRequest"}}, next: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/receivables:
    get:
      operationId: listReceivables
      tags: [lists]
      summary: "The debits that payments could not make and that are still owed, oldest first"
      parameters:
        - {name: tenant, in: query, schema: {type: string}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Receivable"}}, next: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transfers/{id}/return:
    post:
      operationId: returnTransfer
      tags: [actions]
      summary: "Book a payout that a rail has returned, or a collection that it has reversed"
      description: "It needs an approval whenever operations.fourEyes is set. Each returnId is booked once. Without amount, all of the money came back."
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason, returnId], properties: {reason: {type: string}, returnId: {type: string}, amount: {type: string}, relink: {type: boolean, description: "move the return here from the payment on which it was booked by mistake, which always needs an approval"}}}
            example: {reason: it is on the statement, returnId: RT26001, amount: "9.50"}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/ledgers/{tenant}/accounts/{account}/block:
    post:
      operationId: blockAccount
      tags: [actions]
      summary: "Block an account"
      description: "It rejects new payments. Open holds can still be booked or released."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: account, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], properties: {reason: {type: string}}}
            example: {reason: court order}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/ledgers/{tenant}/accounts/{account}/unblock:
    post:
      operationId: unblockAccount
      tags: [actions]
      summary: "Unblock an account"
      description: "It accepts payments again."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: account, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [reason], properties: {reason: {type: string}}}
            example: {reason: order lifted}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/ledgers/{tenant}/accounts/{account}/set:
    post:
      operationId: setAccountAttributes
      tags: [actions]
      summary: "Set an account's attributes"
      description: "They replace the present ones. Only the tenant's limits and hooks read them."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: account, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, accountAttributes]
              properties:
                reason: {type: string}
                accountAttributes: {type: object, additionalProperties: {type: string}}
            example: {reason: identity verified, accountAttributes: {tier: "2"}}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/instances/cancel:
    post:
      operationId: cancelInstances
      tags: [actions]
      summary: "Cancel many instances"
      description: "Up to 1000, with a result for each."
      parameters:
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ManyInstances"}
            example: {processInstanceKeys: ["2251799813685251"], reason: started by mistake}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/instances/migrate:
    post:
      operationId: migrateInstances
      tags: [actions]
      summary: "Migrate an instance, or the running instances of a version"
      description: "Up to 1000, oldest first, with a result for each. Elements with equal ids are mapped by default."
      parameters:
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Migration"}
            example: {sourceProcessDefinitionKey: "2251799813685249", targetProcessDefinitionKey: "2251799813685300", reason: a new version}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/instances/{key}/cancel:
    post:
      operationId: cancelInstance
      tags: [actions]
      summary: "Cancel an instance"
      description: "Cancelling reverses no posting. The settlement completes or unwinds a payment with legs. Any other payment that may have moved money becomes IN_DOUBT."
      parameters:
        - {name: key, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Why"}
            example: {reason: started by mistake}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/instances/{key}/variables:
    post:
      operationId: changeVariables
      tags: [actions]
      summary: "Set variables of an instance"
      parameters:
        - {name: key, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Variables"}
            example: {variables: {approved: true}, reason: the customer called}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/instances/{key}/move:
    post:
      operationId: moveToken
      tags: [actions]
      summary: "Move a token to another element"
      description: "Terminates the current element and activates the target. A dry run describes the effect on money. Abandoning a money step whose outcome is unknown requires settled."
      parameters:
        - {name: key, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Move"}
            example: {to: hold_money, reason: the ledger was restored}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/inbox/{key}/{action}:
    post:
      operationId: settleMessage
      tags: [actions]
      summary: "Resolve a message in the exception queue"
      description: "attach correlates the message to the target; compensate makes a late posting that debits the payer, or credits the payee of a collection; refund reverses the payee's credit; dismiss moves no money. See docs/concepts/payment-lifecycle.md"
      parameters:
        - {name: key, in: path, required: true, schema: {type: string}}
        - {name: action, in: path, required: true, schema: {type: string, enum: [attach, compensate, refund, dismiss]}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Settling"}
            example: {reason: the payee has the money}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/actions/{id}/approve:
    post:
      operationId: approveAction
      tags: [actions]
      summary: "Approve another operator's action"
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Approval"}
            example: {reason: confirmed by the customer}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Action"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/actions/{id}/refuse:
    post:
      operationId: refuseAction
      tags: [actions]
      summary: "Reject an action, or withdraw your own"
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Why"}
            example: {reason: confirmed by the customer}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Action"}
        "202":
          description: "Accepted and durably stored; the action is running or pending approval"
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Action"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transfer/{workflowInstanceKey}:
    get:
      operationId: paymentDetail
      tags: [payment-hub-ee]
      summary: "A payment with its tasks and variables"
      parameters:
        - {name: workflowInstanceKey, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Detail"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transactionRequests:
    get:
      operationId: listRequests
      tags: [payment-hub-ee]
      summary: "Requests to pay, and collections"
      parameters:
        - {name: page, in: query, schema: {type: integer}, description: "from 0"}
        - {name: size, in: query, schema: {type: integer}, description: "rows of a page, 1 to 1000"}
        - {name: payerPartyId, in: query, schema: {type: string}, description: "identifier of the payer"}
        - {name: payerDfspId, in: query, schema: {type: string}, description: "the payer's DFSP"}
        - {name: payeePartyId, in: query, schema: {type: string}, description: "identifier of the payee"}
        - {name: payeePartyIdType, in: query, schema: {type: string}, description: "such as MSISDN"}
        - {name: payeeDfspId, in: query, schema: {type: string}, description: "the payee's DFSP"}
        - {name: transactionId, in: query, schema: {type: string}, description: "id"}
        - {name: status, in: query, schema: {type: string}, description: "COMPLETED, FAILED, IN_PROGRESS or UNKNOWN"}
        - {name: state, in: query, schema: {type: string}, description: "of a request to pay: RECEIVED, IN_PROGRESS, ACCEPTED, REJECTED, FAILED or UNKNOWN"}
        - {name: startFrom, in: query, schema: {type: string}, description: "yyyy-MM-dd HH:mm:ss in UTC"}
        - {name: startTo, in: query, schema: {type: string}, description: "yyyy-MM-dd HH:mm:ss in UTC"}
        - {name: direction, in: query, schema: {type: string}, description: "OUTGOING or INCOMING"}
        - {name: sortedBy, in: query, schema: {type: string}, description: "startedAt, completedAt, amount, currency, status, transactionId, payerPartyId or payeePartyId"}
        - {name: sortedOrder, in: query, schema: {type: string}, description: "ASC or DESC"}
        - {name: partyId, in: query, schema: {type: string}, description: "identifier of either, or the beginning of a holder's name"}
        - {name: partyIdType, in: query, schema: {type: string}, description: "such as MSISDN"}
        - {name: externalId, in: query, schema: {type: string}, description: "the caller's reference"}
        - {name: amount, in: query, schema: {type: string}, description: "such as 10.50"}
        - {name: currency, in: query, schema: {type: string}, description: "such as USD"}
        - {name: clientCorrelationId, in: query, schema: {type: string}, description: "the caller's X-CorrelationID"}
        - {$ref: "#/components/parameters/Tenant"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Page"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: exportRequests
      tags: [payment-hub-ee]
      summary: "Requests to pay as CSV"
      parameters:
        - {name: command, in: query, schema: {type: string}, description: "export"}
        - {name: page, in: query, schema: {type: integer}, description: "ignored"}
        - {name: size, in: query, schema: {type: integer}, description: "ignored"}
        - {name: sortedOrder, in: query, schema: {type: string}, description: "ignored"}
        - {name: startFrom, in: query, schema: {type: string}, description: "yyyy-MM-dd HH:mm:ss in UTC"}
        - {name: startTo, in: query, schema: {type: string}, description: "yyyy-MM-dd HH:mm:ss in UTC"}
        - {name: state, in: query, schema: {type: string}, description: "RECEIVED, IN_PROGRESS, ACCEPTED, REJECTED, FAILED or UNKNOWN"}
        - {$ref: "#/components/parameters/Tenant"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/IDs"}
            example: {transactionId: [b0a19ee0-658a-50dc-a248-6862c6c20576]}
      responses:
        "200":
          description: OK
          content:
            text/csv:
              schema: {type: string}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transactionRequest/{workflowInstanceKey}:
    get:
      operationId: requestDetail
      tags: [payment-hub-ee]
      summary: "A request to pay with its tasks and variables"
      parameters:
        - {name: workflowInstanceKey, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Detail"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/variables:
    get:
      operationId: variables
      tags: [payment-hub-ee]
      summary: "Variables of the instances that match a business key"
      parameters:
        - {name: businessKey, in: query, schema: {type: string}, description: "a transaction id, or any reference"}
        - {name: businessKeyType, in: query, schema: {type: string}, description: "ignored"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: array, items: {type: array, items: {type: object}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/variables/{transactionId}:
    get:
      operationId: variablesOf
      tags: [payment-hub-ee]
      summary: "Variables of a payment"
      parameters:
        - {name: transactionId, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: array, items: {type: object}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/tasks:
    get:
      operationId: tasks
      tags: [payment-hub-ee]
      summary: "Tasks of the instances that match a business key"
      parameters:
        - {name: businessKey, in: query, schema: {type: string}, description: "a transaction id, or any reference"}
        - {name: businessKeyType, in: query, schema: {type: string}, description: "ignored"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: array, items: {type: array, items: {type: object}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/batches:
    post:
      operationId: uploadBatch
      tags: [actions]
      summary: "Validate a file and hold it as a draft"
      description: "An invalid file gets 400, with each error in violations. If its columns are the cause, sheet has a layout to complete, whether that is remembered, and examples of each column."
      parameters:
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/BatchUpload"}
            example: {tenantId: greenbank, fileName: wages.json, content: W10=}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/BatchDraft"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: listBatches
      tags: [payment-hub-ee]
      summary: "Batches of payments, newest first"
      description: "The sums cover the batches in the response."
      parameters:
        - {name: Platform-TenantId, in: header, schema: {type: string, maxLength: 64}, description: "only this tenant's batches; default all"}
        - {name: batchId, in: query, schema: {type: string}, description: "its id"}
        - {name: clientCorrelationId, in: query, schema: {type: string}, description: "the caller's X-CorrelationID"}
        - {name: payerFsp, in: query, schema: {type: string}, description: "the payer's tenant"}
        - {name: registeringInstitutionId, in: query, schema: {type: string}, description: "the government entity"}
        - {name: state, in: query, schema: {type: string}, description: "IN_PROGRESS, COMPLETED or CANCELLED, which selects every batch that was cancelled"}
        - {name: dateFrom, in: query, schema: {type: string}, description: "accepted at or after: 2026-01-31T12:00:00Z or a date"}
        - {name: dateTo, in: query, schema: {type: string}, description: "accepted before"}
        - {name: offset, in: query, schema: {type: integer}, description: "batches to skip"}
        - {$ref: "#/components/parameters/After"}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Sort"}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/Total"}
      responses:
        "200":
          description: OK
          content:
            application/json: {schema: {$ref: "#/components/schemas/BatchPage"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/batches/{batchId}:
    get:
      operationId: showBatches
      tags: [payment-hub-ee]
      summary: "A batch's progress"
      parameters:
        - {name: Platform-TenantId, in: header, schema: {type: string, maxLength: 64}, description: "only this tenant's batches; default all"}
        - {name: batchId, in: path, required: true, schema: {type: string}}
        - {name: associations, in: query, schema: {type: string}, description: "ignored: sub-batches are always included"}
      responses:
        "200":
          description: OK
          content:
            application/json: {schema: {$ref: "#/components/schemas/BatchShown"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/batches/{batchId}/subBatches/{subBatchId}:
    get:
      operationId: showSubBatch
      tags: [payment-hub-ee]
      summary: "The payments of a batch to one DFSP"
      parameters:
        - {name: Platform-TenantId, in: header, schema: {type: string, maxLength: 64}, description: "only this tenant's batches; default all"}
        - {name: batchId, in: path, required: true, schema: {type: string}}
        - {name: subBatchId, in: path, required: true, schema: {type: string}, description: "the payees' DFSP"}
      responses:
        "200":
          description: OK
          content:
            application/json: {schema: {$ref: "#/components/schemas/SubBatch"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/batches/template.csv:
    get:
      operationId: batchTemplate
      tags: [actions]
      summary: "An empty batch file"
      parameters:
        - {name: bom, in: query, schema: {type: boolean}}
      responses:
        "200":
          description: OK
          content:
            text/csv:
              schema: {type: string}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/batches/held:
    get:
      operationId: listHeldBatches
      tags: [actions]
      summary: "The batches that wait for a decision"
      parameters:
        - {name: tenant, in: query, schema: {type: string}}
        - {name: limit, in: query, schema: {type: integer}}
        - {name: after, in: query, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/BatchSummary"}}, next: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/batches/{batchId}/preview:
    get:
      operationId: previewBatch
      tags: [actions]
      summary: "The warnings, totals and rows of a held batch"
      parameters:
        - {name: mark, in: query, schema: {type: string, enum: [warning, duplicate, duplicateUnpaid, paidBefore, payeeTwice, changed, corrected, otherName, payeeUnusable, rejected, noAddress, form, payeePending, payeeUnchecked, rulesUnchecked, closeName, nameUnchecked, respelled, newPayee, otherAmount]}, description: "only the rows with this mark, or with any warning"}
        - {name: batchId, in: path, required: true, schema: {type: string}}
        - {name: page, in: query, schema: {type: integer, minimum: 1}, description: "of 100 rows; default 1"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/BatchPreview"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/batches/{batchId}/failed-rows:
    get:
      operationId: listFailedRows
      tags: [actions]
      summary: "The ABORTED rows of a batch"
      parameters:
        - {name: batchId, in: path, required: true, schema: {type: string}}
        - {name: page, in: query, schema: {type: integer, minimum: 1}, description: "of 100 rows; default 1"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {type: object, required: [rows, pages], properties: {rows: {type: array, items: {$ref: "#/components/schemas/FailedRow"}}, pages: {type: integer}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/batches/{batchId}/retry:
    post:
      operationId: draftRetry
      tags: [actions]
      summary: "Hold failed rows as a draft"
      parameters:
        - {name: batchId, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/BatchRetry"}
            example: {rows: [{row: 10, payeeId: "27713803912"}]}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/BatchDraft"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/batches/{batchId}/approve:
    post:
      operationId: approveBatch
      tags: [actions]
      summary: "Pay every row of a held batch"
      description: "A draft always needs a second user."
      parameters:
        - {name: batchId, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Approval"}
            example: {reason: the wages for May}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/batches/{batchId}/approve-new-rows:
    post:
      operationId: approveNewRows
      tags: [actions]
      summary: "Pay a held batch without its duplicate rows"
      description: "A draft always needs a second user."
      parameters:
        - {name: batchId, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/DryRun"}
        - {$ref: "#/components/parameters/Preview"}
        - {$ref: "#/components/parameters/Correlation"}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Approval"}
            example: {reason: the wages for May}
      responses:
        "200": {$ref: "#/components/responses/AccountAction"}
        "202": {$ref: "#/components/responses/AccountAction"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/imports/{tenant}:
    post:
      operationId: importPayments
      tags: [actions]
      summary: "Import a part of a file of Payment Hub EE's payments"
      description: "`payhub phee import` sends the parts in order. The first gets 409 until a second user has approved the file."
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [rows, next]
              properties:
                summary: {type: object, description: "The file's checksum and counts, in the first part."}
                rows: {type: array, minItems: 1, maxItems: 500, items: {type: object}}
                next: {type: string, description: "The hash that covers the remaining parts."}
                correct: {type: boolean, description: "Lets the rows change final states. It must be that of the approved summary."}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                type: object
                properties:
                  changes: {type: array, items: {type: object}, description: "The rows whose state differs from the stored one, and whether each is applied."}
                  duplicates: {type: array, items: {type: object}, description: "The rows whose request id one of the hub's own payments has."}
                  unchecked: {type: boolean, description: "The operations store has failed, so the duplicates are unknown."}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/batches/{batchId}/reject:
    post:
      operationId: rejectBatch
      tags: [actions]
      summary: "Discard a held batch"
      parameters:
        - {name: batchId, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/Operator"}
      requestBody:
        content:
          application/json:
            schema: {type: object, properties: {reason: {type: string}}}
            example: {reason: the wrong month}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/BatchSummary"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/batches/{batchId}/dismiss-failed-rows:
    post:
      operationId: dismissFailedRows
      tags: [actions]
      summary: "Take the failed rows of a completed batch off the list of work"
      description: "No money moves, and the rows can still be retried."
      parameters:
        - {name: batchId, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/Operator"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/BatchSummary"}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/batches/{batchId}/result.csv:
    get:
      operationId: downloadBatch
      tags: [payment-hub-ee]
      summary: "The file of a batch with the state of each row"
      description: "The rows as they were sent, with status (NOT_STARTED, or the state of the payment), error_code, reason and transaction_id. A cell that a spreadsheet would read as a formula begins with an apostrophe."
      parameters:
        - {name: bom, in: query, schema: {type: boolean}, description: "true: begin with a byte order mark, which Excel needs to read UTF-8"}
        - {name: Platform-TenantId, in: header, schema: {type: string, maxLength: 64}, description: "only this tenant's batches; default all"}
        - {name: batchId, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            text/csv: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/batch:
    get:
      operationId: findBatch
      tags: [payment-hub-ee]
      summary: "A batch's progress"
      parameters:
        - {name: Platform-TenantId, in: header, schema: {type: string, maxLength: 64}, description: "only this tenant's batches; default all"}
        - {name: batchId, in: query, schema: {type: string}, description: "its id"}
        - {name: associations, in: query, schema: {type: string}, description: "ignored"}
      responses:
        "200":
          description: OK
          content:
            application/json: {schema: {$ref: "#/components/schemas/BatchShown"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/batch/{batchId}:
    get:
      operationId: showBatch
      tags: [payment-hub-ee]
      summary: "A batch's progress"
      parameters:
        - {name: Platform-TenantId, in: header, schema: {type: string, maxLength: 64}, description: "only this tenant's batches; default all"}
        - {name: batchId, in: path, required: true, schema: {type: string}}
        - {name: associations, in: query, schema: {type: string}, description: "ignored"}
      responses:
        "200":
          description: OK
          content:
            application/json: {schema: {$ref: "#/components/schemas/BatchShown"}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/batch/detail:
    get:
      operationId: batchDetail
      tags: [payment-hub-ee]
      summary: "The payments of a batch, in the order they were started"
      parameters:
        - {name: Platform-TenantId, in: header, schema: {type: string, maxLength: 64}, description: "only this tenant's batches; default all"}
        - {name: batchId, in: query, schema: {type: string}, description: "its id"}
        - {name: status, in: query, schema: {type: string}, description: "COMPLETED, FAILED, IN_PROGRESS or UNKNOWN"}
        - {name: pageNo, in: query, schema: {type: integer}, description: "from 0"}
        - {name: pageSize, in: query, schema: {type: integer}, description: "1 to 1000; default 20"}
        - {name: offset, in: query, schema: {type: integer}, description: "payments to skip, a multiple of the page size"}
        - {name: limit, in: query, schema: {type: integer}, description: "alias of pageSize"}
        - {name: command, in: query, schema: {type: string}, description: "download: the file with the state of each row"}
      responses:
        "200":
          description: OK
          content:
            text/csv: {schema: {type: string}}
            application/json: {schema: {type: object}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/batch/transactions:
    get:
      operationId: batchTransactions
      tags: [payment-hub-ee]
      summary: "The same as /api/v1/batch/detail"
      parameters:
        - {name: Platform-TenantId, in: header, schema: {type: string, maxLength: 64}, description: "only this tenant's batches; default all"}
        - {name: batchId, in: query, schema: {type: string}, description: "its id"}
        - {name: status, in: query, schema: {type: string}, description: "COMPLETED, FAILED, IN_PROGRESS or UNKNOWN"}
        - {name: pageNo, in: query, schema: {type: integer}, description: "from 0"}
        - {name: pageSize, in: query, schema: {type: integer}, description: "1 to 1000; default 20"}
        - {name: offset, in: query, schema: {type: integer}, description: "payments to skip, a multiple of the page size"}
        - {name: limit, in: query, schema: {type: integer}, description: "alias of pageSize"}
        - {name: command, in: query, schema: {type: string}, description: "download: the file with the state of each row"}
      responses:
        "200":
          description: OK
          content:
            text/csv: {schema: {type: string}}
            application/json: {schema: {type: object}}
        default: {$ref: "#/components/responses/Problem"}
components:
  securitySchemes:
    bearer: {type: http, scheme: bearer, description: An OIDC access token or an API key. An invalid one gets 401 and a missing role 403.}
    session: {type: apiKey, in: cookie, name: __Host-payhub-session, description: The console's session.}
    certificate: {type: mutualTLS}
  parameters:
    After: {name: after, in: query, schema: {type: string}, description: "the cursor in the previous page's next"}
    Limit: {name: limit, in: query, schema: {type: integer}, description: "page size, 1 to 1000; default 50"}
    Sort: {name: sort, in: query, schema: {type: string}, description: "a field to sort by"}
    Order: {name: order, in: query, schema: {type: string}, description: "asc or desc"}
    Total: {name: total, in: query, schema: {type: boolean}, description: "true: count all rows, up to 10,000"}
    DryRun: {name: dryRun, in: query, schema: {type: boolean}, description: "true: preview the action without executing it"}
    Preview: {name: preview, in: query, schema: {type: string}, description: "the previewId of a dry run; the request gets 409 if it or its effect is no longer that one"}
    Correlation: {name: X-CorrelationID, in: header, schema: {type: string, maxLength: 128}, description: "idempotency key of the action"}
    Operator: {name: X-Operator, in: header, schema: {type: string, maxLength: 128}, description: "the operator's name, in payhub dev only; default dev"}
    Tenant: {name: Platform-TenantId, in: header, required: true, schema: {type: string, maxLength: 64}, description: "the tenant"}
    LastEvent: {name: Last-Event-ID, in: header, schema: {type: string}, description: id of the last event that was received}
  responses:
    AccountAction:
      description: "The action; with status 202 it is running or waits for approval"
      content:
        application/json:
          schema: {oneOf: [{$ref: "#/components/schemas/Action"}, {$ref: "#/components/schemas/Preview"}]}
    Problem:
      description: The error and a hint
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Problem"}
          example: {error: "unknown parameter \"stat\"; the parameters are state, tenant", cure: see docs/guides/operate/work.md}
  schemas:
    Key: {type: string, pattern: "^[0-9]+$", description: A key of the engine}
    Time: {type: integer, description: Milliseconds since 1970 UTC}
    AnyKey: {type: [string, integer], description: "An engine key; a string, because many JSON parsers round large numbers"}
    Problem:
      type: object
      required: [error, cure]
      additionalProperties: false
      properties:
        error: {type: string}
        cure: {type: string}
        fact: {$ref: "#/components/schemas/Fact"}
        violations: {type: array, items: {type: string}, description: "of an invalid batch file"}
        cells:
          type: array
          description: "the cells that the violations of a sheet are about"
          items: {type: object, required: [line, column], properties: {line: {type: integer}, column: {type: string}, missing: {type: boolean}}}
        sheet: {$ref: "#/components/schemas/BatchSheet"}
    Why:
      type: object
      required: [reason]
      additionalProperties: false
      properties:
        reason: {type: string, minLength: 1, maxLength: 512}
    Settling:
      type: object
      required: [reason]
      additionalProperties: false
      properties:
        reason: {type: string, minLength: 1, maxLength: 512}
        target: {type: string, description: "attach: a correlation key or a process instance key"}
        name: {type: string, description: "attach: the expected message name, if it differs"}
    Mending:
      type: object
      required: [reason]
      additionalProperties: false
      properties:
        reason: {type: string, minLength: 1, maxLength: 512}
        retries: {type: integer, minimum: 1, maximum: 1000, description: "retries for the failed job; default 3"}
        variables: {type: object, description: "variables to set first"}
        elementInstanceKey: {$ref: "#/components/schemas/AnyKey"}
    ManyIncidents:
      type: object
      required: [reason]
      additionalProperties: false
      properties:
        reason: {type: string, minLength: 1, maxLength: 512}
        retries: {type: integer, minimum: 1, maximum: 1000, description: "retries for the failed job; default 3"}
        variables: {type: object, description: "variables to set first"}
        elementInstanceKey: {$ref: "#/components/schemas/AnyKey"}
        incidentKeys: {type: array, maxItems: 1000, items: {$ref: "#/components/schemas/AnyKey"}}
        filter: {type: object, additionalProperties: false, properties: {processDefinitionId: {type: string}, elementId: {type: string}, errorType: {type: string}}}
    Migration:
      type: object
      required: [reason, targetProcessDefinitionKey]
      additionalProperties: false
      properties:
        reason: {type: string, minLength: 1, maxLength: 512}
        processInstanceKey: {$ref: "#/components/schemas/AnyKey"}
        sourceProcessDefinitionKey: {$ref: "#/components/schemas/AnyKey"}
        targetProcessDefinitionKey: {$ref: "#/components/schemas/AnyKey"}
        elements: {type: object, additionalProperties: {type: string}, description: "target ids by source id"}
    ManyInstances:
      type: object
      required: [reason]
      additionalProperties: false
      properties:
        reason: {type: string, minLength: 1, maxLength: 512}
        processInstanceKeys: {type: array, maxItems: 1000, items: {$ref: "#/components/schemas/AnyKey"}}
        filter: {type: object, additionalProperties: false, properties: {processDefinitionId: {type: string}, state: {type: string, enum: [ACTIVE, INCIDENT]}}}
    Variables:
      type: object
      required: [reason, variables]
      additionalProperties: false
      properties:
        reason: {type: string, minLength: 1, maxLength: 512}
        variables: {type: object}
        elementInstanceKey: {$ref: "#/components/schemas/AnyKey"}
    Move:
      type: object
      required: [reason, to]
      additionalProperties: false
      properties:
        reason: {type: string, minLength: 1, maxLength: 512}
        to: {type: string, description: "id of the target element"}
        elementInstanceKey: {type: [string, integer], description: "the token's element instance; required if there are several tokens"}
        settled: {type: boolean, description: "the operator has verified the outcome of the abandoned and skipped steps in the account systems"}
    Decision:
      type: object
      required: [reason, decision]
      additionalProperties: false
      properties:
        reason: {type: string, minLength: 1, maxLength: 512}
        decision: {type: string, enum: [done, rejected, retry, resend], description: "resend sends a credit in doubt to a credit-only account system once more"}
        operation: {type: string, maxLength: 128, description: "what follows the transaction id in the operation's idempotency key, such as credit, payout or fee:credit; default is the operation in doubt; a pending one must be named"}
        reference: {type: string, maxLength: 128}
        revise: {type: boolean, description: "overturns the outcome of a final payment that its rail's statement contradicts; it always needs an approval"}
    Refund:
      type: object
      additionalProperties: false
      properties:
        reason: {type: string, maxLength: 512}
        comment: {type: string, maxLength: 512, description: Payment Hub EE's name of the reason}
        amount: {$ref: "#/components/schemas/Amount"}
        despite: {type: string, description: "an ABORTED refund whose rejection its place has not confirmed, or one whose flow has ended without a transfer. It stops counting, and the action needs an approver"}
        returnFees: {type: boolean, description: "also return the payment's fees, in full"}
        holder: {type: string, description: "the payment from whose credit the money comes, if assignments or corrections have moved it. The action needs an approver"}
        tenantId: {type: string, description: "the payee's tenant, for an incoming scheme payment; the id in the path is then the scheme's transfer id"}
    Amount:
      type: object
      required: [amount, currency]
      additionalProperties: false
      properties:
        amount: {type: string}
        currency: {type: string}
    PartyId:
      type: object
      required: [partyIdType, partyIdentifier]
      properties: {partyIdType: {type: string}, partyIdentifier: {type: string}, partySubIdOrType: {type: string}, fspId: {type: string}}
    PaymentState: {type: string, enum: [RECEIVED, RESERVED, COMMITTED, ABORTED, IN_DOUBT]}
    RequestState: {type: string, enum: [RECEIVED, PENDING, ACCEPTED, REJECTED]}
    StatusCheck:
      type: object
      additionalProperties: false
      properties:
        requestIds: {type: array, items: {type: string}}
        payeePartyIds: {type: array, items: {type: string}}
    IDs: {type: object, additionalProperties: {type: array, items: {type: string}}, description: "ids by what they are: transactionId, payerId, payeeId, externalId, clientCorrelationId, workflowInstanceKey, state"}
    Action:
      type: object
      required: [processInstanceKey, state, changedAt, action]
      additionalProperties: false
      properties:
        processInstanceKey: {$ref: "#/components/schemas/Key"}
        state: {type: string, enum: [WAITING, RUNNING, DONE, PARTLY, FAILED, REFUSED, EXPIRED, SUSPENDED, CANCELLED]}
        changedAt: {$ref: "#/components/schemas/Time"}
        action: {$ref: "#/components/schemas/Order"}
        approval: {type: object, required: [approve, by, reason, at], properties: {approve: {type: boolean}, leaveOut: {type: array, items: {type: integer}}, by: {type: string}, subject: {type: string}, reason: {type: string}, at: {type: string, format: date-time}}}
        actionResult: {type: object, required: [outcome], properties: {outcome: {type: string, enum: [done, partly, failed, expired, suspended, cancelled]}, items: {type: array, items: {$ref: "#/components/schemas/ActionItem"}}}}
        actionSuspension: {$ref: "#/components/schemas/Intervention"}
        actionCancellation: {$ref: "#/components/schemas/Intervention"}
    Intervention:
      type: object
      description: a request to suspend, resume or cancel a batch operation
      required: [by, reason, at]
      properties: {by: {type: string}, reason: {type: string}, at: {type: string, format: date-time}, lifted: {type: boolean, description: it was resumed}}
    Order:
      type: object
      required: [id, kind, by, reason, at, targets, approval]
      additionalProperties: false
      properties:
        id: {type: string}
        kind: {$ref: "#/components/schemas/Kind"}
        by: {type: string}
        reason: {type: string}
        at: {type: string, format: date-time}
        targets: {type: array, items: {$ref: "#/components/schemas/Target"}}
        subject: {type: string, description: "the issuer and subject of the user's token"}
        owner: {type: string, description: "the user who holds the API key that requested the action"}
        approval: {type: boolean, description: "the action requires approval"}
        until: {type: string, format: date-time}
        effect: {type: string, description: "what the action does and what it risks, as of its request"}
        typedEffect: {$ref: "#/components/schemas/Effect"}
        retries: {type: integer}
        variables: {type: object}
        elementInstanceKey: {$ref: "#/components/schemas/Key"}
        from: {type: string, description: "move: the element that the token left; decide: the state that is revised"}
        to: {type: string, description: "move: the element that it went to"}
        settled: {type: boolean, description: "move: the operator had verified the outcome"}
        elements: {type: object, additionalProperties: {type: string}, description: "migrate, move of a batch: target by source element id"}
        targetProcessDefinitionKey: {$ref: "#/components/schemas/Key"}
        operation: {type: string}
        decision: {type: string}
        reference: {type: string}
        amount: {$ref: "#/components/schemas/Amount"}
        settle: {type: string, description: "settle: attach, compensate, refund or dismiss"}
        attach: {$ref: "#/components/schemas/Attachment"}
        pending: {type: boolean, description: "decide: the operation was pending, and not in doubt"}
        returnFees: {type: boolean, description: "refund: the payment's fees go back too"}
        leaveOut: {type: array, items: {type: integer}, description: "the numbers of the rows of a batch that are not paid"}
        identity: {type: string, description: "confirm-move: the digest that names the new system"}
        assignee: {type: string, description: "assign-break: the new owner"}
        since: {type: string, description: "recover: when the backup was taken"}
        dayClose: {type: object, description: "sign-day: the figures that are signed"}
        newAccount: {$ref: "#/components/schemas/AccountDetails"}
        tenantId: {type: string, description: the tenant that all targets belong to}
    AccountDetails:
      type: object
      required: [displayName, currency]
      properties:
        displayName: {type: string, description: the holder}
        currency: {type: string}
        aliases: {type: array, items: {type: object, required: [partyIdType, partyIdentifier], properties: {partyIdType: {type: string}, partyIdentifier: {type: string}, partySubIdOrType: {type: string}}}}
    LedgerAccount:
      allOf:
        - {$ref: "#/components/schemas/AccountDetails"}
        - {type: object, required: [account, status, balance, held, available], properties: {account: {type: string}, status: {type: string, enum: [OPEN, FROZEN, CLOSED]}, balance: {type: string}, held: {type: string}, available: {type: string}, accountAttributes: {type: object, additionalProperties: {type: string}}}}
    Attachment:
      type: object
      required: [target]
      additionalProperties: false
      properties:
        target: {type: string, description: "a correlation key or a process instance key"}
        name: {type: string, description: "the expected message name, if it differs"}
    Kind: {type: string, enum: [correct, recover-receivable, write-off, pay-again, retry, resolve, cancel, set-variables, move, migrate, decide, refund, settle, approve-batch, assign, return, pause-rail, resume-rail, register-rail, seal-submission, decide-submission, upload-response, confirm-move, open-account, fund, block-account, unblock-account, set-attributes, resume-ledger, engine, apply-settings, assign-break, note-break, book, accept-statement, withdraw-statement, sign-day, approve-new-rows, recover, skip-recovery, disable-webhook, stop-key, issue-key, rotate-key, revoke-key]}
    Target:
      type: object
      additionalProperties: false
      properties:
        account: {type: string}
        holder: {type: string, description: "assign: the account's holder at the time of the request"}
        accountCode: {type: string, description: "assign: why the account could not take the money then"}
        transactionId: {type: string}
        tenantId: {type: string}
        processInstanceKey: {$ref: "#/components/schemas/Key"}
        incidentKey: {$ref: "#/components/schemas/Key"}
        jobKey: {$ref: "#/components/schemas/Key"}
        elementInstanceKey: {$ref: "#/components/schemas/Key"}
        elementId: {type: string}
        inboxKey: {type: string, description: "an inbound message"}
        batchId: {type: string}
        webhookId: {type: string}
        breakId: {type: string}
        booking: {$ref: "#/components/schemas/Booking"}
        despite: {type: string, description: "refund: the earlier refund that no longer counts"}
        statement: {$ref: "#/components/schemas/StatementTarget"}
        submission: {$ref: "#/components/schemas/SubmissionTarget"}
        day: {type: string, format: date}
        rail: {type: string}
    SubmissionTarget: {type: object, required: [effect], properties: {id: {type: string}, decision: {type: string}, version: {type: integer}, file: {type: string}, fileId: {type: string}, effect: {type: string}}}
    Submission:
      type: object
      additionalProperties: false
      required: [tenantId, rail, id, state, count, openedAt, copies, hasFile, manual, decisions]
      properties:
        tenantId: {type: string}
        rail: {type: string}
        id: {type: string}
        state: {type: string, enum: [GATHERING, SEALED, SENT, RECEIVED, IN_DOUBT, COMPLETED, REFUSED, DECIDED, WITHDRAWN]}
        reason: {type: string}
        batchId: {type: string}
        formerId: {type: string, description: "the id under which the members may have been sent before a restore"}
        count: {type: integer}
        total: {$ref: "#/components/schemas/Amount"}
        openedAt: {type: string, format: date-time}
        sealedAt: {type: string, format: date-time}
        executionDate: {type: string, format: date}
        deadline: {type: string, format: date-time, description: "the cut-off, or when it is withdrawn or in doubt"}
        copies: {type: integer, description: "the requests and downloads that may have reached the provider"}
        hasFile: {type: boolean}
        manual: {type: boolean, description: "operators carry the rail's files"}
        decisions: {type: array, items: {type: string, enum: [received, resend, done, rejected]}}
        fileName: {type: string, description: "from the first copy on, as is checksum"}
        checksum: {$ref: "#/components/schemas/Checksums"}
        history: {type: array, items: {type: object, required: [at, event], properties: {at: {type: string, format: date-time}, event: {type: string}, by: {type: string}, decision: {type: string}, reason: {type: string}}}}
        members:
          type: array
          items:
            type: object
            required: [transactionId, reference, payee, amount]
            properties:
              transactionId: {type: string}
              reference: {type: string}
              payee: {$ref: "#/components/schemas/PartyId"}
              payeeName: {type: string}
              amount: {$ref: "#/components/schemas/Amount"}
              state: {type: string}
              reason: {type: string}
        next: {type: integer, description: "the value of after for the next members"}
    SubmissionDetail: {allOf: [{$ref: "#/components/schemas/Submission"}], required: [history, members]}
    Webhook:
      type: object
      additionalProperties: false
      required: [id, tenantId, url, limited, createdBy, createdAt, changedBy, state]
      properties:
        id: {type: string}
        tenantId: {type: string}
        url: {type: string}
        types: {type: array, items: {type: string}}
        limited: {type: boolean, description: "it gets only the events of its creator's accounts"}
        createdBy: {type: string, description: "empty if an earlier release has not kept it"}
        createdAt: {type: string, format: date-time}
        changedBy: {type: string}
        state: {type: string, enum: [active, failing, paused, disabled]}
        problem: {type: string}
        oldestUndeliveredAt: {type: string, format: date-time, description: "the oldest event that has been retried for over five minutes"}
    ClientKey:
      type: object
      additionalProperties: false
      required: [id, client, tenantId, expires, state]
      properties:
        id: {type: string, description: "the visible start of the key"}
        client: {type: string}
        tenantId: {type: string}
        accounts: {type: array, items: {type: string}, description: "absent if the key is for the whole tenant"}
        readOnly: {type: boolean}
        expires: {type: string, format: date-time}
        state: {type: string, enum: [active, expired, revoked]}
        actionId: {type: string, description: "the action that has issued it; absent for a key in the file"}
    Leftovers:
      type: object
      additionalProperties: false
      required: [items, more]
      properties:
        more: {type: boolean, description: "further ones are listed once these are stopped"}
        items:
          type: array
          items:
            type: object
            required: [kind, id, detail, state]
            properties:
              kind: {type: string, enum: [webhook, batch, agreement, payment]}
              id: {type: string}
              detail: {type: string, description: "the other fields as an English text"}
              state: {type: string, enum: [active, failing, paused, scheduled, running, held, unconfirmed, unsent]}
              name: {type: string, description: "a webhook's address, or an agreement's process"}
              amount: {$ref: "#/components/schemas/Amount"}
              rows: {type: integer, description: "of a batch"}
              executeAt: {type: string, format: date-time}
    Place:
      type: object
      required: [tenantId, kind, state, backlog, calls, failures, p50Millis, p99Millis]
      properties:
        tenantId: {type: string}
        rail: {type: string, description: "absent for an account system"}
        system: {type: string, description: "the id of a further account system"}
        kind: {type: string}
        state: {type: string, enum: [idle, up, down, paused], description: "idle: this node has not called it"}
        backlog: {type: integer, description: "the payments that have a lookup or an operation there without a result"}
        partial: {type: boolean, description: "the backlog may be larger: the store cannot be read, or over 10,000 payments are open"}
        oldestWaiting: {$ref: "#/components/schemas/OldestWaiting"}
        lastError: {type: string, description: "the cause of the last failure that was not a payment's own"}
        lastErrorAt: {type: string, format: date-time}
        calls: {type: integer, description: "the latest calls, at most 200"}
        failures: {type: integer}
        p50Millis: {type: integer}
        p99Millis: {type: integer}
    OldestWaiting:
      type: object
      required: [transactionId, acceptedAt]
      properties:
        transactionId: {type: string}
        acceptedAt: {type: string, format: date-time}
    Rail:
      type: object
      required: [tenantId, id, kind, state, backlog, calls, failures, p50Millis, p99Millis, done, rejected, open, inDoubt]
      additionalProperties: false
      properties:
        tenantId: {type: string}
        id: {type: string}
        kind: {type: string}
        state: {type: string, enum: [up, down, paused, idle], description: "idle: this node has not called it"}
        pause:
          type: object
          required: [reason]
          properties:
            by: {type: string, description: "absent if the rail has paused itself"}
            reason: {type: string}
            payoutsOnly: {type: boolean}
            at: {type: string, format: date-time}
        balance:
          type: object
          required: [available, low, at]
          properties:
            available: {$ref: "#/components/schemas/Amount"}
            low: {type: boolean}
            at: {type: string, format: date-time}
        backlog: {type: integer, description: "the payments that this node holds back; /places counts for the whole hub"}
        oldestWaiting: {$ref: "#/components/schemas/OldestWaiting"}
        lastError: {type: string, description: "the cause of the last failure that was not a payment's own"}
        lastErrorAt: {type: string, format: date-time}
        calls: {type: integer, description: "the latest sends and queries, up to 200"}
        failures: {type: integer, description: "those of them without a usable response"}
        p50Millis: {type: integer}
        p99Millis: {type: integer}
        done: {type: integer, description: "of the latest 200 operations with an outcome"}
        rejected: {type: integer}
        open: {type: integer, description: "payments that are not final"}
        inDoubt: {type: integer}
    ActionItem:
      type: object
      required: [done, detail]
      additionalProperties: false
      properties:
        account: {type: string}
        holder: {type: string, description: "assign: the account's holder at the time of the request"}
        accountCode: {type: string, description: "assign: why the account could not take the money then"}
        transactionId: {type: string}
        tenantId: {type: string}
        processInstanceKey: {$ref: "#/components/schemas/Key"}
        incidentKey: {$ref: "#/components/schemas/Key"}
        jobKey: {$ref: "#/components/schemas/Key"}
        elementInstanceKey: {$ref: "#/components/schemas/Key"}
        elementId: {type: string}
        inboxKey: {type: string}
        batchId: {type: string}
        webhookId: {type: string}
        breakId: {type: string}
        booking: {$ref: "#/components/schemas/Booking"}
        despite: {type: string}
        statement: {$ref: "#/components/schemas/StatementTarget"}
        submission: {$ref: "#/components/schemas/SubmissionTarget"}
        day: {type: string, format: date}
        rail: {type: string}
        done: {type: boolean}
        detail: {type: string}
        gone: {type: boolean, description: "the target does not exist or has ended"}
        refundId: {type: string, description: transaction id of the refund}
        fact: {$ref: "#/components/schemas/Fact"}
    Fact:
      type: object
      description: "An error, a result or a note, as a code and fields. Tolerate a code that you do not know."
      required: [code]
      additionalProperties: false
      properties:
        code: {type: string}
        account: {type: string}
        holder: {type: string}
        amount: {$ref: "#/components/schemas/Amount"}
        fee: {$ref: "#/components/schemas/Amount"}
        limit: {$ref: "#/components/schemas/Amount"}
        accountBalance:
          description: "what the account has available now and after the action; masked for a viewer"
          type: object
          required: [before]
          properties: {before: {$ref: "#/components/schemas/Amount"}, after: {$ref: "#/components/schemas/Amount"}}
        count: {type: integer}
        reasonCode: {type: string, description: "the code with which an account or a payment was rejected"}
        transactionId: {type: string}
        state: {type: string}

    Approval:
      type: object
      required: [reason]
      properties:
        reason: {type: string}
        leaveOut: {type: array, items: {type: integer}, description: "the numbers of the rows of a batch that are not paid"}

    Preview:
      type: object
      required: [kind, touches, targets, approval, effect]
      additionalProperties: false
      properties:
        kind: {$ref: "#/components/schemas/Kind"}
        touches: {type: integer, description: "the number of targets"}
        targets: {type: array, items: {$ref: "#/components/schemas/Target"}}
        approval: {type: boolean}
        effect: {type: string, description: "the effect of the action"}
        typedEffect: {$ref: "#/components/schemas/Effect"}
        decision: {type: string, description: "as the action would have it, like operation and settle"}
        operation: {type: string}
        settle: {type: string}
        previewId: {type: string, description: "give it as the parameter preview, to confirm exactly this"}
    Whereabouts:
      type: object
      required: [held, owed, linked]
      properties:
        held: {type: array, items: {$ref: "#/components/schemas/MoneyPart"}, description: "the credits that still have some of the money"}
        paidOut: {type: array, items: {$ref: "#/components/schemas/MoneyPart"}, description: "what rails have paid out, less their returns"}
        owed: {type: array, items: {$ref: "#/components/schemas/MoneyPart"}, description: "the receivables"}
        linked:
          type: array
          description: "the payments that have drawn on it or that its grants have paid, and those that have drawn on one of them"
          items:
            type: object
            required: [transactionId, originalTransactionId, kind, state, tenantId, amount]
            properties:
              transactionId: {type: string}
              originalTransactionId: {type: string}
              kind: {type: string}
              state: {type: string}
              tenantId: {type: string}
              amount: {$ref: "#/components/schemas/Amount"}
              writeOff: {type: boolean, description: "the recovery is at the tenant's own cost"}
              grant: {type: string, description: "the grant that has paid it, or the one that it draws on"}
        grant: {type: string, description: "the named grant under which a flow has started the payment"}
        startedBy: {type: string, description: "the payment of that flow"}
    MoneyPart:
      type: object
      required: [transactionId, leg, role, tenantId, amount]
      properties:
        transactionId: {type: string}
        leg: {type: string}
        role: {type: string}
        tenantId: {type: string}
        account: {type: string, description: "the holder's or the debtor's"}
        rail: {type: string, description: "set for money that was paid out"}
        refundFees: {$ref: "#/components/schemas/Amount"}
        net: {$ref: "#/components/schemas/Amount"}
        amount: {$ref: "#/components/schemas/Amount"}
    RejectedRequest:
      type: object
      required: [requestId, at, caller, route, status, code]
      properties:
        requestId: {type: string}
        at: {type: integer, format: int64}
        tenantId: {type: string, description: "absent if the request was rejected before its tenant was verified"}
        caller: {type: string}
        route: {type: string}
        status: {type: integer, description: "200 for a rail's callback that was acknowledged and could not be used"}
        code: {type: string}
        field: {type: string, description: "the invalid fields; a viewer gets none"}
        cause: {type: string, description: "only for a rail's message; a viewer gets none"}
        omitted: {type: integer, description: "the caller's further rejections in the same second that were not recorded"}
    Receivable:
      type: object
      required: [transactionId, processInstanceKey, leg, tenantId, amount, owed, since]
      properties:
        transactionId: {type: string}
        processInstanceKey: {type: string}
        leg: {type: string}
        tenantId: {type: string}
        account: {type: string, description: "the debtor's, if an account is known to owe the money"}
        amount: {$ref: "#/components/schemas/Amount"}
        owed: {$ref: "#/components/schemas/Amount"}
        since: {type: integer, format: int64}
    ActionKind:
      type: object
      additionalProperties: false
      required: [kind, permission, approval, restore, moves]
      properties:
        kind: {type: string}
        permission: {type: string, enum: [repair, money, administer]}
        approval: {type: string, enum: [always, maker-checker, if-listed], description: "when it needs a second user: always, if operations.fourEyes lists any kind, or if that lists this kind. Some requests need one in any case"}
        restore: {type: string, enum: [with-its-payment, reapplied, unaffected, lost], description: "what becomes of it if it was done after the backup of a restore"}
        moves: {type: string, enum: [money, nothing]}
    EffectMovement:
      type: object
      additionalProperties: false
      required: [from, to, amount]
      properties:
        from: {$ref: "#/components/schemas/EffectParty"}
        to: {$ref: "#/components/schemas/EffectParty"}
        amount: {$ref: "#/components/schemas/Amount"}

    Effect:
      type: object
      additionalProperties: false
      description: "What an action does to money. An approval lapses if this has changed when the action is about to run."
      properties:
        movements: {type: array, items: {$ref: "#/components/schemas/EffectMovement"}}
        fees: {type: array, items: {$ref: "#/components/schemas/EffectMovement"}, description: "paid on top of the movements"}
        priced: {type: boolean, description: "the approval also lapses if the fees change"}
        notes: {type: array, items: {$ref: "#/components/schemas/Fact"}}
        failure: {$ref: "#/components/schemas/Fact"}
        attempts: {type: array, items: {type: string}, description: "the operations, submissions or files whose outcome it decides"}
        warnings:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [code]
            properties:
              code: {type: string}
              transactionId: {type: string}
              reference: {type: string}
              count: {type: integer}
              amount: {$ref: "#/components/schemas/Amount"}
    EffectParty:
      type: object
      additionalProperties: false
      properties:
        role: {type: string}
        tenantId: {type: string}
        rail: {type: string}
        account: {type: string}
        holder: {type: string}
    Step:
      type: object
      required: [elementId, state, enteredAt, type]
      additionalProperties: false
      properties:
        elementInstanceKey: {$ref: "#/components/schemas/Key"}
        scopeKey: {$ref: "#/components/schemas/Key"}
        elementId: {type: string}
        type: {type: string}
        state: {type: string}
        enteredAt: {$ref: "#/components/schemas/Time"}
        leftAt: {$ref: "#/components/schemas/Time"}
    OmittedSteps:
      type: object
      description: The finished instances of an element that a shortened history no longer lists.
      required: [elementId, type, completed, terminated]
      additionalProperties: false
      properties:
        elementId: {type: string}
        type: {type: string}
        completed: {type: integer}
        terminated: {type: integer}
    Transfer:
      type: object
      required: [transactionId, processInstanceKey, state, amount, currency, clientRefId, tenantId, payeeTenantId, payer, payee, hasIncident, startedAt, changedAt, details]
      additionalProperties: false
      properties:
        transactionId: {type: string}
        processInstanceKey: {$ref: "#/components/schemas/Key"}
        clientRefId: {type: string}
        clientCorrelationId: {type: string}
        tenantId: {type: string, description: "the payer's tenant; empty for an incoming scheme payment"}
        payeeTenantId: {type: string}
        payer: {type: string, description: "type:id"}
        payee: {type: string}
        amount: {type: string}
        currency: {type: string}
        request: {type: boolean, description: a request to pay or a refund; details.transferId is the payment that it led to}
        state: {anyOf: [{$ref: "#/components/schemas/PaymentState"}, {$ref: "#/components/schemas/RequestState"}], description: "a RequestState if request is true"}
        reason: {type: string}
        hasIncident: {type: boolean, description: "its flow has an open incident"}
        startedAt: {$ref: "#/components/schemas/Time"}
        changedAt: {$ref: "#/components/schemas/Time"}
        endedAt: {$ref: "#/components/schemas/Time"}
        late: {$ref: "#/components/schemas/Late"}
        steps: {type: array, items: {$ref: "#/components/schemas/Step"}}
        details: {$ref: "#/components/schemas/Details"}
    Timeline:
      type: object
      required: [timeline]
      additionalProperties: false
      properties:
        timeline:
          type: array
          description: "the past in order, followed by the current waits"
          items:
            type: object
            required: [at, kind, text]
            additionalProperties: false
            properties:
              at: {$ref: "#/components/schemas/Time"}
              kind: {type: string, enum: [request, step, operation, incident, action, outcome, sequel, delivery, wait]}
              text: {type: string, description: "in English, for display only"}
              detail: {type: string, description: "what a provider, a worker or an operator has written; absent for a viewer"}
              next: {type: string, description: "what follows a wait, and who must act; in English, for display only"}
              wording:
                type: object
                description: "the keys of text and next in the console's catalogue, and their values; these may change with a release"
                required: [text]
                properties:
                  text: {type: string}
                  next: {type: string}
                  values: {type: object, additionalProperties: {type: string}}
              code: {type: string, description: "the cause of a rejection or a doubt"}
              amount: {$ref: "#/components/schemas/Amount"}
              by: {type: string, description: "the caller or the operator"}
              reference: {type: string, description: "the id of the request, the webhook or a later payment, or a receipt"}
              took: {type: integer, description: "how long a step has waited, in ms"}
              result: {$ref: "#/components/schemas/Fact"}
              until: {$ref: "#/components/schemas/Time"}
              times: {type: integer, description: "set if the entry stands for several equal ones, or for several attempts"}
        failedStarts:
          type: array
          description: "as in /v1, of the caller's tenants; a viewer gets no message"
          items:
            type: object
            required: [name, failure]
            properties:
              name: {type: string}
              payment: {type: string}
              failure: {type: object, required: [code, message], properties: {code: {type: string}, message: {type: string}}}
        products: {type: array, items: {$ref: "#/components/schemas/Product"}}
        incomplete: {type: boolean, description: "callbacks may be missing, because the engine could not be read"}
    Product:
      type: object
      description: "as in /v1: a hook or a flow of the caller's tenants that has rejected the payment, charged a fee or started payments"
      required: [name]
      additionalProperties: false
      properties:
        name: {type: string, description: "the id of the process or the decision"}
        hook: {type: string, enum: [screening, fees, committed], description: "absent for a flow"}
        side: {type: string, enum: [payer, payee]}
        rejected: {type: boolean}
        fee:
          type: object
          required: [id, bearer, amount, currency]
          properties: {id: {type: string}, bearer: {type: string}, amount: {type: string}, currency: {type: string}}
        started:
          type: array
          items:
            type: object
            required: [name]
            properties:
              name: {type: string}
              grant: {type: string}
              payment: {type: string, description: "absent if the start was rejected"}
              amount: {type: string}
              currency: {type: string}
              code: {type: string, description: "set if the start has failed"}
    PaymentRecord:
      type: object
      required: [refunds, partialRefunds, callbacks, journal]
      additionalProperties: false
      properties:
        refunds:
          type: array
          description: "oldest first, in the payment's currency"
          items: {type: object, required: [transactionId, amount, state, startedAt], properties: {transactionId: {type: string}, amount: {type: string}, state: {$ref: "#/components/schemas/PaymentState"}, reason: {type: string}, startedAt: {type: integer}, summary: {$ref: "#/components/schemas/TransferSummary"}, returnedFees: {type: array, description: "the payment's fees that the refund gives back; amount does not have them", items: {type: object, required: [bearer, amount, currency], properties: {bearer: {type: string, enum: [PAYER, PAYEE]}, amount: {type: string}, currency: {type: string}}}}}}
        refunded: {type: string, description: "sum of the COMMITTED refunds; absent if zero"}
        refundable: {type: string, description: "the most that a new refund may return; absent if no refund is possible"}
        partialRefunds: {type: boolean, description: "true for every payment, and false for a request"}
        callbacks:
          type: array
          items:
            type: object
            required: [processInstanceKey, url, state, attempts]
            properties:
              processInstanceKey: {$ref: "#/components/schemas/Key"}
              url: {type: string, description: "without credentials and query"}
              state: {type: string, enum: [PENDING, RETRYING, DELIVERED, FAILED, CANCELLED]}
              attempts: {type: array, items: {type: object, required: [at, delivered], properties: {at: {type: integer}, delivered: {type: boolean}, error: {type: string}}}}
        journal:
          type: array
          items: {type: object, required: [sequence, at, kind, variables], properties: {sequence: {type: integer}, at: {type: string, format: date-time}, kind: {type: string}, name: {type: string}, ref: {type: integer, description: "sequence of the entry that this one refers to"}, variables: {description: "a JSON object, or null"}}}
        journalExpired: {type: boolean, description: "the journal has left the engine; its entries are in the audit stream"}
        operations: {type: array, items: {type: object}, description: "with journalExpired: each operation of the journal, with its last result"}
        incomplete: {type: boolean, description: "callbacks or journal entries may be missing: the engine could not be read, or the caller may not see their instances"}
    TransferDetail:
      type: object
      required: [transactionId, processInstanceKey, state, instances, incidents, actions, amount, currency, clientRefId, tenantId, payeeTenantId, payer, payee, hasIncident, startedAt, changedAt, details]
      additionalProperties: false
      properties:
        products: {type: array, items: {$ref: "#/components/schemas/Product"}}
        transactionId: {type: string}
        processInstanceKey: {$ref: "#/components/schemas/Key"}
        clientRefId: {type: string}
        clientCorrelationId: {type: string}
        tenantId: {type: string, description: "the payer's tenant; empty for an incoming scheme payment"}
        payeeTenantId: {type: string}
        payer: {type: string, description: "type:id"}
        payee: {type: string}
        amount: {type: string}
        currency: {type: string}
        request: {type: boolean, description: a request to pay or a refund; details.transferId is the payment that it led to}
        state: {anyOf: [{$ref: "#/components/schemas/PaymentState"}, {$ref: "#/components/schemas/RequestState"}], description: "a RequestState if request is true"}
        reason: {type: string}
        hasIncident: {type: boolean, description: "its flow has an open incident"}
        startedAt: {$ref: "#/components/schemas/Time"}
        changedAt: {$ref: "#/components/schemas/Time"}
        endedAt: {$ref: "#/components/schemas/Time"}
        late: {$ref: "#/components/schemas/Late"}
        steps: {type: array, items: {$ref: "#/components/schemas/Step"}}
        details: {$ref: "#/components/schemas/Details"}
        instances: {type: array, items: {$ref: "#/components/schemas/Instance"}}
        incidents: {type: array, items: {$ref: "#/components/schemas/Incident"}}
        actions: {type: array, items: {$ref: "#/components/schemas/Action"}}
    Late:
      type: object
      description: present if the payment changed after its end; the payment's state and reason are the current ones
      required: [endedAs, changedAt, reason, inboundKey]
      additionalProperties: false
      properties:
        endedAs: {type: string, description: the state that it ended in}
        changedAt: {$ref: "#/components/schemas/Time"}
        reason: {type: string, description: why}
        inboundKey: {type: string, description: "the inbound message that caused the change, if any"}
        processInstanceKey: {$ref: "#/components/schemas/Key"}
    Party:
      type: object
      required: [partyIdType, partyId, dfspId]
      additionalProperties: false
      properties:
        partyIdType: {type: string}
        partyId: {type: string}
        dfspId: {type: string}
        account: {type: string}
        fee: {type: string}
        feeCurrency: {type: string}
        name: {type: string, description: as the caller or the rail gave it}
        bankCode: {type: string}
    BatchPage:
      type: object
      required: [totalBatches, totalTransactions, totalSubBatches, data]
      additionalProperties: false
      properties:
        totalBatches: {type: integer, description: "rows that match the filter, counted up to 10,000"}
        totalTransactions: {type: integer}
        totalAmount: {type: string, description: "when all are in one currency"}
        totalSubBatches: {type: integer}
        data: {type: array, items: {$ref: "#/components/schemas/BatchShown"}}
        next: {type: string}
    BatchRetry:
      type: object
      additionalProperties: false
      properties:
        rows:
          type: array
          minItems: 1
          description: "The rows to retry, with any corrections. Without it, every failed row is retried that was not retried before."
          items:
            type: object
            required: [row]
            additionalProperties: false
            properties:
              row: {type: integer, description: "its number in result.csv"}
              payeeType: {type: string}
              payeeId: {type: string}
              payeeDfspId: {type: string}
              payeeName: {type: string}
              bankCode: {type: string}
              address: {$ref: "#/components/schemas/Address"}
    Address:
      type: object
      required: [town, country]
      additionalProperties: false
      properties:
        street: {type: string}
        building: {type: string}
        postCode: {type: string}
        town: {type: string}
        region: {type: string}
        country: {type: string, description: "a code of ISO 3166-1"}
    Checksums:
      type: object
      required: [sha256, sha1]
      additionalProperties: false
      description: "of the file's bytes, in hexadecimal"
      properties:
        sha256: {type: string}
        sha1: {type: string}
    BatchUpload:
      type: object
      required: [tenantId, content]
      properties:
        tenantId: {type: string}
        fileName: {type: string, description: "one that ends in .json is read as JSON, any other as CSV or xlsx"}
        content: {type: string, format: byte}
        executeAt: {type: string, format: date-time}
        skipZeroRows: {type: boolean, description: "leave out and list the rows whose amount is zero, instead of rejecting the file"}
        layout: {$ref: "#/components/schemas/BatchLayout"}
    BatchLayout:
      type: object
      description: "for a sheet with other columns; each value but columns is that of all rows"
      properties:
        columns:
          type: array
          description: "default: those of the tenant's last upload with the same headings"
          items: {type: object, required: [heading, field], properties: {heading: {type: string}, field: {type: string, description: "a standard column, or ignore"}}}
        payer: {type: object, required: [partyIdType, partyIdentifier], properties: {partyIdType: {type: string}, partyIdentifier: {type: string}}}
        payeeType: {type: string}
        currency: {type: string}
        payeeDfspId: {type: string}
    BatchSheet:
      type: object
      description: "a file whose columns payhub does not know"
      required: [layout, remembered, examples]
      properties:
        layout: {$ref: "#/components/schemas/BatchLayout"}
        remembered: {type: boolean, description: "the layout is that of an earlier upload"}
        examples: {type: array, items: {type: array, items: {type: string}}, description: "some values of each column"}
    BatchDraft: {type: object, required: [batchId], properties: {batchId: {type: string}, warnings: {type: array, items: {type: string}}}}
    BatchRow:
      type: object
      required: [row, requestId, payer, payee, payeeTenant, amount]
      properties:
        row: {type: integer}
        requestId: {type: string}
        payer: {$ref: "#/components/schemas/PartyId"}
        payee: {$ref: "#/components/schemas/PartyId"}
        payerName: {type: string}
        payeeName: {type: string, description: "as the file has it"}
        address: {$ref: "#/components/schemas/Address"}
        payeeTenant: {type: string}
        resolvedFrom:
          type: object
          description: "the file's names that the tenant's directory has turned into the payer and the payee"
          properties: {program: {type: string}, beneficiary: {$ref: "#/components/schemas/PartyId"}}
        bankCode: {type: string}
        amount: {$ref: "#/components/schemas/Amount"}
        note: {type: string}
        code: {type: string, description: "why the payee's place or the payment has rejected it"}
    FailedRow:
      allOf:
        - {$ref: "#/components/schemas/BatchRow"}
        - type: object
          required: [transactionId, outcome]
          properties:
            transactionId: {type: string}
            reason: {type: string}
            outcome: {type: string, enum: [void, returned, unconfirmed, returnedInPart], description: "unless it is void, a retry must name the row"}
            skippedBy: {type: string, description: "the retry that left the row out as a duplicate; it can be retried again"}
            retriedBy: {type: string, description: "the batch that has taken the row over"}
    HeldRow:
      allOf:
        - {$ref: "#/components/schemas/BatchRow"}
        - type: object
          properties:
            holder: {type: string, description: "the name that the payee's place has"}
            duplicate: {type: boolean, description: "approve-new-rows would skip it"}
            marks: {$ref: "#/components/schemas/RowMarks"}
            unpaidIn: {type: string, description: "the batch whose equal row is not paid yet, and may be cancelled or fail"}
            succeededLate: {type: boolean, description: "an earlier attempt is no longer ABORTED, so no decision pays it"}
            risk: {type: string, description: "how the payee of a retried row could get more than is owed"}
    RowMarks:
      type: object
      description: "what an approver should know of a row"
      properties:
        samePayeeAs: {type: integer, description: "another row with the same payee"}
        paidBefore:
          type: object
          description: "a recent payment of another amount between the same parties"
          required: [batchId, amount]
          properties: {batchId: {type: string}, amount: {$ref: "#/components/schemas/Amount"}}
        changedFrom: {allOf: [{$ref: "#/components/schemas/RowPayee"}], description: "the payee that a retried row had in its file"}
        correctedTo: {allOf: [{$ref: "#/components/schemas/RowPayee"}], description: "the payee that a retry of the last payroll has put in the place of this one"}
        rejection: {type: string, description: "the rule of its first rail that the row breaks"}
        rulesUnchecked: {type: boolean}
        payeeCheck:
          type: string
          enum: [matches, close, differs, unusable, pending, failed, nameless]
          description: "compares payeeName with holder; unusable goes with code, and nameless means that one of the names is missing"
        lacksAddress: {type: boolean, description: "the rail needs the payee's address"}
        form: {type: string, description: "further reasons for which a bank may reject the row"}
        sent:
          type: object
          description: "the texts that the rail changes, as its provider gets them"
          properties:
            payeeName: {type: string}
            note: {type: string}
            address: {$ref: "#/components/schemas/Address"}
        newPayee: {type: boolean, description: "the payer's last payroll lacks the payee"}
        lastAmount: {allOf: [{$ref: "#/components/schemas/Amount"}], description: "what the payee had in the last payroll, if that differs"}
    RowPayee: {type: object, required: [payee], properties: {payee: {$ref: "#/components/schemas/PartyId"}, payeeTenant: {type: string}, bankCode: {type: string}}}
    BatchPayer:
      type: object
      required: [payer, all, new, cover]
      properties:
        payer: {$ref: "#/components/schemas/PartyId"}
        holder: {type: string}
        all: {$ref: "#/components/schemas/Amount"}
        new: {$ref: "#/components/schemas/Amount"}
        available: {$ref: "#/components/schemas/Amount"}
        cover: {type: string, enum: [covered, short, shortWithDuplicates, unusable, unchecked]}
        code: {type: string, description: "why the payer is unusable"}
        last:
          type: object
          description: "the payer's last payroll"
          required: [batchId, file, createdAt, rows, total, newPayees, otherAmounts, missingPayees]
          properties:
            batchId: {type: string}
            file: {type: string}
            createdAt: {$ref: "#/components/schemas/Time"}
            rows: {type: integer}
            total: {$ref: "#/components/schemas/Amount"}
            newPayees: {type: integer}
            otherAmounts: {type: integer}
            missingPayees: {type: integer}
            missing:
              type: array
              items: {type: object, required: [payee, amount], properties: {payee: {$ref: "#/components/schemas/PartyId"}, payeeName: {type: string}, amount: {$ref: "#/components/schemas/Amount"}}}
        lastUnchecked: {type: boolean}
    BatchNotes:
      type: object
      description: "what was not read of a draft's file"
      properties:
        warnings: {type: array, items: {type: string}}
        zeroRows: {type: integer}
        leftOut:
          type: array
          description: "the first 500 rows of zero"
          items: {type: object, required: [where], properties: {where: {type: string}, partyIdentifier: {type: string}, payeeName: {type: string}}}
    BatchPreview:
      description: "Only the preview of a held batch has totals and rows."
      allOf:
        - {$ref: "#/components/schemas/BatchSummary"}
        - type: object
          required: [totals, rows, pages]
          properties:
            totals:
              type: array
              items:
                type: object
                required: [payeeFsp, all, new]
                properties:
                  payeeFsp: {type: string}
                  all: {$ref: "#/components/schemas/Amount"}
                  new: {allOf: [{$ref: "#/components/schemas/Amount"}], description: "the amount without duplicates"}
                  float: {$ref: "#/components/schemas/Amount"}
                  short: {type: boolean, description: "the float does not cover the new rows"}
                  floatUnchecked: {type: boolean}
            review:
              type: object
              required: [rows, rowsWithWarnings, payers, payees]
              properties:
                rows: {type: object, additionalProperties: {type: integer}, description: "the number of rows with each mark"}
                rowsWithWarnings: {type: integer}
                payees:
                  type: object
                  required: [matching, suspect, unchecked, pending]
                  description: "the rows by their payeeCheck; the lookups are running while pending is above 0"
                  properties:
                    matching: {type: integer, description: "matches or close"}
                    close: {type: integer}
                    suspect: {type: integer, description: "differs or unusable"}
                    unchecked: {type: integer, description: "failed or nameless"}
                    pending: {type: integer}
                changesUnchecked: {type: boolean, description: "the file of a retry has expired"}
                payersUnchecked: {type: integer, description: "the payers after the first 50"}
                payers: {type: array, items: {$ref: "#/components/schemas/BatchPayer"}}
            notes: {$ref: "#/components/schemas/BatchNotes"}
            rows: {type: array, items: {$ref: "#/components/schemas/HeldRow"}}
            pages: {type: integer}
    BatchShown:
      type: object
      required: [batchId, status, total, subBatches, processInstanceKey, requestId, correlationId, file, purpose, registeringInstitutionId, programId, payerFsp, createdAt, successful, failed, inDoubt, ongoing, cancelled, successPercentage, failPercentage, amounts]
      additionalProperties: false
      properties:
        batchId: {type: string}
        requestId: {type: string, description: "the same as correlationId"}
        correlationId: {type: string, description: "the caller's X-CorrelationID"}
        status: {type: string, enum: [HELD, IN_PROGRESS, COMPLETED, CANCELLED], description: "COMPLETED: every payment has a final status"}
        executeAt: {type: integer, description: "when the first row may start, in ms since 1970"}
        draft: {type: boolean, description: "an operator has prepared the batch, so it needs a second user"}
        createdBy: {type: string}
        retryOf: {type: string, description: "the batch in which the rows have failed"}
        possibleDuplicateOf: {type: string, description: "an earlier batch with the same rows"}
        duplicateRows: {type: integer}
        rowsAtRisk: {type: integer, description: "the rows of a retry whose payees may get more than is owed"}
        file: {type: string}
        purpose: {type: string}
        registeringInstitutionId: {type: string}
        programId: {type: string}
        payerFsp: {type: string}
        createdAt: {type: integer}
        completedAt: {type: integer}
        processInstanceKey: {$ref: "#/components/schemas/Key"}
        subBatches: {type: array, items: {$ref: "#/components/schemas/SubBatch"}}
        total: {type: integer, description: "payments; the sum of the five that follow"}
        successful: {type: integer}
        failed: {type: integer}
        inDoubt: {type: integer}
        ongoing: {type: integer, description: "in progress or not started yet"}
        cancelled: {type: integer, description: "cancelled before they started"}
        skipped: {type: integer}
        returned: {type: integer, description: "the successful payments that have come back, in whole or part"}
        refunded: {type: integer, description: "the successful payments that were refunded, in whole or part"}
        blocked: {type: integer, description: "the ongoing payments that cannot start, because 1,000 earlier ones wait for their place or an operator"}
        notStopped: {type: integer, description: "the payments of a cancelled batch that are paid or may still be; it is IN_PROGRESS until they have ended"}
        successPercentage: {type: integer}
        failPercentage: {type: integer}
        currency: {type: string, description: "this and the other amounts are present if the batch has one currency"}
        totalAmount: {type: string}
        successfulAmount: {type: string}
        failedAmount: {type: string}
        skippedAmount: {type: string}
        returnedAmount: {type: string}
        refundedAmount: {type: string}
        pendingAmount: {type: string}
        amounts: {type: array, items: {$ref: "#/components/schemas/BatchSums"}}
    BatchSummary:
      type: object
      description: "A batch as the engine has it. BatchShown describes the fields."
      required: [batchId, status, total, requestId, correlationId, file, purpose, registeringInstitutionId, programId, payerFsp, createdAt, successful, failed, inDoubt, ongoing, cancelled, successPercentage, failPercentage, amounts]
      properties:
        batchId: {type: string}
        requestId: {type: string}
        correlationId: {type: string}
        status: {type: string, enum: [HELD, IN_PROGRESS, COMPLETED, CANCELLED]}
        executeAt: {type: integer}
        draft: {type: boolean}
        createdBy: {type: string}
        retryOf: {type: string}
        possibleDuplicateOf: {type: string}
        duplicateRows: {type: integer}
        rowsAtRisk: {type: integer}
        file: {type: string}
        purpose: {type: string}
        registeringInstitutionId: {type: string}
        programId: {type: string}
        payerFsp: {type: string}
        createdAt: {type: integer}
        total: {type: integer}
        successful: {type: integer}
        failed: {type: integer}
        inDoubt: {type: integer}
        ongoing: {type: integer}
        cancelled: {type: integer}
        skipped: {type: integer}
        returned: {type: integer}
        refunded: {type: integer}
        blocked: {type: integer}
        notStopped: {type: integer}
        successPercentage: {type: integer}
        failPercentage: {type: integer}
        currency: {type: string}
        totalAmount: {type: string}
        successfulAmount: {type: string}
        failedAmount: {type: string}
        skippedAmount: {type: string}
        returnedAmount: {type: string}
        refundedAmount: {type: string}
        pendingAmount: {type: string}
        amounts: {type: array, items: {$ref: "#/components/schemas/BatchSums"}}
    SubBatch:
      type: object
      required: [subBatchId, batchId, payeeFsp, total, successful, failed, inDoubt, ongoing, cancelled, successPercentage, failPercentage, amounts]
      additionalProperties: false
      properties:
        subBatchId: {type: string}
        batchId: {type: string}
        payeeFsp: {type: string}
        total: {type: integer, description: "payments; the sum of the five that follow"}
        successful: {type: integer}
        failed: {type: integer}
        inDoubt: {type: integer}
        ongoing: {type: integer, description: "in progress or not started yet"}
        cancelled: {type: integer, description: "cancelled before they started"}
        skipped: {type: integer}
        returned: {type: integer, description: "the successful payments that have come back, in whole or part"}
        refunded: {type: integer, description: "the successful payments that were refunded, in whole or part"}
        blocked: {type: integer, description: "the ongoing payments that cannot start, because 1,000 earlier ones wait for their place or an operator"}
        notStopped: {type: integer, description: "the payments of a cancelled batch that are paid or may still be; it is IN_PROGRESS until they have ended"}
        successPercentage: {type: integer}
        failPercentage: {type: integer}
        currency: {type: string, description: "this and the other amounts are present if the batch has one currency"}
        totalAmount: {type: string}
        successfulAmount: {type: string}
        failedAmount: {type: string}
        skippedAmount: {type: string}
        returnedAmount: {type: string}
        refundedAmount: {type: string}
        pendingAmount: {type: string}
        amounts: {type: array, items: {$ref: "#/components/schemas/BatchSums"}}
    BatchSums: {type: object, required: [currency, totalAmount, successfulAmount, failedAmount, pendingAmount], additionalProperties: false, properties: {currency: {type: string}, totalAmount: {type: string}, successfulAmount: {type: string}, failedAmount: {type: string}, skippedAmount: {type: string}, returnedAmount: {type: string}, refundedAmount: {type: string}, pendingAmount: {type: string}}}
    Details:
      type: object
      required: [payer, payee, failedAttempts]
      additionalProperties: false
      properties:
        payer: {$ref: "#/components/schemas/Party"}
        payee: {$ref: "#/components/schemas/Party"}
        debit: {$ref: "#/components/schemas/Amount"}
        legs: {type: array, items: {$ref: "#/components/schemas/Leg"}}
        code: {type: string}
        movements: {type: array, items: {$ref: "#/components/schemas/Movement"}}
        quoteId: {type: string}
        requestId: {type: string, description: "the X-Request-Id of the response that has accepted the payment"}
        traceId: {type: string}
        failedAttempts: {type: integer}
        initiator: {type: string}
        initiatorType: {type: string}
        scenario: {type: string}
        authType: {type: string}
        note: {type: string}
        batchId: {type: string}
        batchRow: {type: integer, description: "of the file, from 1, when a batch started it"}
        kind: {type: string, description: "transfer, payout, collection, incoming, request, refund, return, assignment, correction or recovery"}
        createdBy: {type: string, description: "the key, user or rail that ordered it, such as key:payroll"}
        startedBy: {type: string, description: "the payment whose flow has started it"}
        grant: {type: string, description: "the named grant under which it was started"}
        granted: {type: array, items: {type: string}, description: "the payments that its flow has started under named grants"}
        registeringInstitutionId: {type: string}
        suspense: {type: array, items: {$ref: "#/components/schemas/Suspense"}, description: "what the payment has put in each suspense account"}
        summary: {$ref: "#/components/schemas/TransferSummary"}
        returnOf: {type: string, description: "the payment that a return undoes"}
        returns:
          type: array
          description: "what the payment's rail has undone"
          items:
            type: object
            required: [state]
            properties:
              state: {type: string, enum: [reported, booked, matched, open]}
              returnId: {type: string, description: "the provider's id"}
              providerCode: {type: string, description: "The provider's own code for the cause."}
              transactionId: {type: string, description: "the payment that books the return, or the refund that it is"}
              amount: {$ref: "#/components/schemas/Amount"}
              reason: {type: string}
              problem: {type: string, description: "why it is open"}
        originalTransactionId: {type: string}
        transferId: {type: string}
    Suspense:
      type: object
      required: [tenantId, account, amount, remaining, assignable, exits]
      properties:
        tenantId: {type: string}
        account: {type: string}
        amount: {$ref: "#/components/schemas/Amount"}
        remaining: {allOf: [{$ref: "#/components/schemas/Amount"}], description: "the amount that is still there"}
        assignable: {type: boolean}
        exits:
          type: array
          description: "the assignments, refunds and reversals that are not ABORTED"
          items:
            type: object
            required: [transactionId, processInstanceKey, state, amount]
            properties:
              transactionId: {type: string}
              processInstanceKey: {$ref: "#/components/schemas/Key"}
              state: {type: string}
              amount: {$ref: "#/components/schemas/Amount"}
              account: {type: string}
    Movement: {type: object, required: [operation, tenantId, key, outcome], description: "An operation at an account system, with its idempotency key and external reference", properties: {operation: {type: string}, tenantId: {type: string}, key: {type: string}, outcome: {type: string}, reference: {type: string}, code: {type: string}, reason: {type: string}, source: {type: string}, charge: {$ref: "#/components/schemas/Amount"}, leg: {type: string}, rail: {type: string}, resendable: {type: boolean}, state: {type: string, enum: [unsent, open, pending, done, rejected, void]}}}
    Leg:
      type: object
      description: One debit or credit of a payment
      required: [id, side, role, amount, tenant, state]
      additionalProperties: false
      properties:
        id: {type: string}
        side: {type: string, enum: [debit, credit]}
        role: {type: string, enum: [payer, payee, fee, split, exchange, suspense, charge, receivable, write-off, position, by-hand]}
        amount: {$ref: "#/components/schemas/Amount"}
        tenant: {type: string}
        rail: {type: string}
        system: {type: string}
        account: {type: string}
        state: {type: string, enum: [idle, open, held, done]}
        reference: {type: string, description: "the idempotency key of its latest operation"}
        providerReference: {type: string, description: "the place's own name for that operation"}
    Instance:
      type: object
      required: [processInstanceKey, processDefinitionId, state, hasIncident, startedAt, processDefinitionVersion, processDefinitionKey]
      additionalProperties: false
      properties:
        processInstanceKey: {$ref: "#/components/schemas/Key"}
        processDefinitionId: {type: string}
        processDefinitionVersion: {type: integer}
        processDefinitionKey: {$ref: "#/components/schemas/Key"}
        parentProcessInstanceKey: {$ref: "#/components/schemas/Key"}
        parentElementInstanceKey: {$ref: "#/components/schemas/Key"}
        businessId: {type: string}
        tags: {type: array, items: {type: string}}
        state: {type: string, enum: [ACTIVE, COMPLETED, TERMINATED]}
        hasIncident: {type: boolean}
        startedAt: {$ref: "#/components/schemas/Time"}
        endedAt: {$ref: "#/components/schemas/Time"}
        steps: {type: array, items: {$ref: "#/components/schemas/Step"}}
        omittedSteps: {type: array, items: {$ref: "#/components/schemas/OmittedSteps"}}
    InstanceDetail:
      type: object
      required: [processInstanceKey, variables, incidents, jobs, timers, subscriptions, called, processDefinitionId, processDefinitionVersion, processDefinitionKey, state, hasIncident, startedAt]
      additionalProperties: false
      properties:
        processInstanceKey: {$ref: "#/components/schemas/Key"}
        processDefinitionId: {type: string}
        processDefinitionVersion: {type: integer}
        processDefinitionKey: {$ref: "#/components/schemas/Key"}
        parentProcessInstanceKey: {$ref: "#/components/schemas/Key"}
        parentElementInstanceKey: {$ref: "#/components/schemas/Key"}
        businessId: {type: string}
        tags: {type: array, items: {type: string}}
        state: {type: string, enum: [ACTIVE, COMPLETED, TERMINATED]}
        hasIncident: {type: boolean}
        startedAt: {$ref: "#/components/schemas/Time"}
        endedAt: {$ref: "#/components/schemas/Time"}
        steps: {type: array, items: {$ref: "#/components/schemas/Step"}}
        omittedSteps: {type: array, items: {$ref: "#/components/schemas/OmittedSteps"}}
        variables: {type: array, items: {$ref: "#/components/schemas/Variable"}}
        incidents: {type: array, items: {$ref: "#/components/schemas/Incident"}}
        jobs: {type: array, items: {$ref: "#/components/schemas/Job"}}
        timers: {type: array, items: {$ref: "#/components/schemas/Timer"}}
        subscriptions: {type: array, items: {$ref: "#/components/schemas/Subscription"}}
        called: {type: array, items: {$ref: "#/components/schemas/Instance"}}
    Variable:
      type: object
      required: [name, value, variableKey, processInstanceKey, scopeKey, changedAt]
      additionalProperties: false
      properties:
        variableKey: {$ref: "#/components/schemas/Key"}
        processInstanceKey: {$ref: "#/components/schemas/Key"}
        scopeKey: {$ref: "#/components/schemas/Key"}
        elementId: {type: string}
        name: {type: string}
        value: {}
        changedAt: {$ref: "#/components/schemas/Time"}
    Event:
      type: object
      required: [kind, at]
      additionalProperties: false
      properties:
        kind: {type: string, enum: [ENTERED, COMPLETED, TERMINATED, VARIABLE, JOB_FAILED, INCIDENT, INCIDENT_RESOLVED, MESSAGE_CORRELATED, SHORTENED]}
        at: {$ref: "#/components/schemas/Time"}
        elementId: {type: string}
        type: {type: string}
        key: {$ref: "#/components/schemas/Key"}
        scopeKey: {$ref: "#/components/schemas/Key"}
        name: {type: string}
        value: {}
    Job:
      type: object
      required: [jobKey, type, retries, processInstanceKey, processDefinitionId, elementId, createdAt]
      additionalProperties: false
      properties:
        jobKey: {$ref: "#/components/schemas/Key"}
        processInstanceKey: {$ref: "#/components/schemas/Key"}
        elementInstanceKey: {$ref: "#/components/schemas/Key"}
        processDefinitionKey: {$ref: "#/components/schemas/Key"}
        processDefinitionId: {type: string}
        elementId: {type: string}
        type: {type: string}
        worker: {type: string}
        retries: {type: integer}
        deadline: {$ref: "#/components/schemas/Time"}
        createdAt: {$ref: "#/components/schemas/Time"}
        errorMessage: {type: string}
    Cluster:
      type: object
      required: [clusterSize, partitionsCount, replicationFactor, version, findings, nodes, exporters]
      additionalProperties: false
      properties:
        clusterSize: {type: integer}
        partitionsCount: {type: integer}
        replicationFactor: {type: integer}
        version: {type: string}
        findings: {type: array, description: "most severe first", items: {type: object, required: [level, what], properties: {level: {type: string, enum: [good, wait, bad]}, what: {type: string}, cure: {type: string}}}}
        nodes:
          type: array
          items:
            type: object
            required: [nodeId, address, version, partitions]
            properties:
              nodeId: {type: integer}
              address: {type: string}
              version: {type: string}
              partitions:
                type: array
                items: {type: object, required: [partitionId, role, healthy], properties: {partitionId: {type: integer}, role: {type: string, enum: [leader, follower, inactive]}, healthy: {type: boolean}}}
        exporters:
          type: array
          description: "of the whole cluster"
          items:
            type: object
            required: [exporterId, partitions]
            properties:
              exporterId: {type: string}
              partitions:
                type: array
                items: {type: object, required: [partitionId, position, lag], properties: {partitionId: {type: integer}, position: {type: integer}, lag: {type: integer}, failure: {type: string}}}
    Diagnosis:
      type: object
      required: [nodeId, findings]
      additionalProperties: false
      properties:
        nodeId: {type: integer, description: "the node whose configuration and files were checked"}
        findings: {type: array, description: "errors first", items: {type: object, required: [check, level, problem, fix], properties: {check: {type: string}, level: {type: string, enum: [error, warning]}, problem: {type: string}, fix: {type: string}}}}
        advice:
          type: array
          description: "the settings that payhub init turns on, and that this node lacks"
          items:
            type: object
            required: [setting, reason]
            properties:
              setting: {type: string}
              reason: {type: string, description: "what happens without it"}
        expiries:
          type: array
          description: "certificates and keys, the first to expire first; a signingKey expires at its next rotation"
          items:
            type: object
            required: [kind, name]
            properties:
              kind: {type: string, enum: [certificate, peerCertificate, apiKey, signingKey, peerKey]}
              name: {type: string}
              createdAt: {$ref: "#/components/schemas/Time"}
              expiresAt: {$ref: "#/components/schemas/Time"}
              failing: {type: boolean, description: "the key cannot be checked or rotated"}
        restore:
          type: object
          required: [state]
          properties:
            state: {type: string, enum: [SET_BACK, AWAITS_RECOVERY, RECOVERED]}
            backupAt: {$ref: "#/components/schemas/Time"}
            restoredAt: {$ref: "#/components/schemas/Time"}
            timeZones: {type: object, additionalProperties: {type: string}}
    JobType: {type: object, required: [type, open, leased, failed, workers], properties: {type: {type: string}, open: {type: integer}, leased: {type: integer}, failed: {type: integer}, oldestAt: {type: integer}, workers: {type: array, items: {type: object, required: [name, lastSeen], properties: {name: {type: string}, lastSeen: {$ref: "#/components/schemas/Time"}}}}}}
    Incident:
      type: object
      required: [incidentKey, errorType, errorMessage, createdAt, processInstanceKey, processDefinitionId, elementId]
      additionalProperties: false
      properties:
        incidentKey: {$ref: "#/components/schemas/Key"}
        processInstanceKey: {$ref: "#/components/schemas/Key"}
        elementInstanceKey: {$ref: "#/components/schemas/Key"}
        processDefinitionKey: {$ref: "#/components/schemas/Key"}
        processDefinitionId: {type: string}
        elementId: {type: string}
        jobKey: {$ref: "#/components/schemas/Key"}
        errorType: {type: string}
        errorMessage: {type: string}
        createdAt: {$ref: "#/components/schemas/Time"}
        resolvedAt: {$ref: "#/components/schemas/Time"}
    Timer:
      type: object
      required: [timerKey, elementId, dueAt, processDefinitionKey, repetitions]
      additionalProperties: false
      properties:
        timerKey: {$ref: "#/components/schemas/Key"}
        processInstanceKey: {$ref: "#/components/schemas/Key"}
        elementInstanceKey: {$ref: "#/components/schemas/Key"}
        processDefinitionKey: {$ref: "#/components/schemas/Key"}
        elementId: {type: string}
        dueAt: {$ref: "#/components/schemas/Time"}
        repetitions: {type: integer}
    Subscription:
      type: object
      required: [messageName, correlationKey, messageSubscriptionKey, processInstanceKey, elementInstanceKey, processDefinitionId, elementId, createdAt]
      additionalProperties: false
      properties:
        messageSubscriptionKey: {$ref: "#/components/schemas/Key"}
        processInstanceKey: {$ref: "#/components/schemas/Key"}
        elementInstanceKey: {$ref: "#/components/schemas/Key"}
        processDefinitionId: {type: string}
        elementId: {type: string}
        messageName: {type: string}
        correlationKey: {type: string}
        createdAt: {$ref: "#/components/schemas/Time"}
    Message:
      type: object
      required: [messageKey, name, correlationKey, publishedAt, deadline]
      additionalProperties: false
      properties:
        messageKey: {$ref: "#/components/schemas/Key"}
        name: {type: string}
        correlationKey: {type: string}
        messageId: {type: string}
        publishedAt: {$ref: "#/components/schemas/Time"}
        deadline: {$ref: "#/components/schemas/Time"}
    Definition:
      type: object
      required: [processDefinitionKey, processDefinitionId, version, resourceName, deployedAt, active, incidents]
      additionalProperties: false
      properties:
        processDefinitionKey: {$ref: "#/components/schemas/Key"}
        processDefinitionId: {type: string}
        name: {type: string}
        version: {type: integer}
        versionTag: {type: string}
        resourceName: {type: string}
        deployedAt: {$ref: "#/components/schemas/Time"}
        active: {type: integer}
        incidents: {type: integer}
    Outcomes:
      type: object
      description: "Of the payments among a version's newest 1000 running and 1000 ended instances"
      required: [payments, states, codes, p50Millis, p99Millis]
      additionalProperties: false
      properties:
        payments: {type: integer}
        states: {type: object, additionalProperties: {type: integer}}
        codes: {type: object, additionalProperties: {type: integer}, description: "of the ABORTED ones"}
        p50Millis: {type: integer, description: "of the COMMITTED ones"}
        p99Millis: {type: integer}
    DefinitionDetail:
      type: object
      required: [processDefinitionKey, processDefinitionId, version, elements, resourceName, deployedAt, active, incidents]
      additionalProperties: false
      properties:
        processDefinitionKey: {$ref: "#/components/schemas/Key"}
        processDefinitionId: {type: string}
        name: {type: string}
        version: {type: integer}
        versionTag: {type: string}
        resourceName: {type: string}
        deployedAt: {$ref: "#/components/schemas/Time"}
        active: {type: integer}
        incidents: {type: integer}
        outcomes: {$ref: "#/components/schemas/Outcomes"}
        elements: {type: array, items: {type: object, required: [elementId, active, incidents, completed, terminated], properties: {elementId: {type: string}, active: {type: integer}, incidents: {type: integer}, completed: {type: integer}, terminated: {type: integer}}}}
    Inbound:
      type: object
      description: "See docs/concepts/payment-lifecycle.md"
      required: [processInstanceKey, key, tenantId, channel, source, name, outcome, open, since, changedAt, status, facts]
      properties:
        processInstanceKey: {$ref: "#/components/schemas/Key"}
        key: {type: string}
        tenantId: {type: string}
        channel: {type: string}
        source: {type: string}
        name: {type: string}
        outcome: {type: string}
        open: {type: boolean, description: "it waits for an operator"}
        since: {$ref: "#/components/schemas/Time"}
        changedAt: {$ref: "#/components/schemas/Time"}
        status:
          type: object
          required: [until, steps]
          properties:
            reason: {type: string}
            until: {type: string, format: date-time}
            steps:
              type: [array, "null"]
              items: {type: object, required: [at, what, got], properties: {at: {type: string, format: date-time}, what: {type: string}, got: {type: string}, by: {type: string}, note: {type: string}, actionId: {type: string}}}
        facts: {type: object, properties: {amount: {$ref: "#/components/schemas/Amount"}, payer: {type: string}, payee: {type: string}, state: {type: string}, collected: {type: boolean}}}
        message:
          type: object
          description: "as it was received; not in lists"
          required: [key, variables, raw]
          properties:
            key: {type: string}
            variables: {description: "a JSON object, or null"}
            raw:
              type: object
              required: [method, path, body, receivedAt]
              properties: {method: {type: string}, path: {type: string}, headers: {type: object, additionalProperties: {type: string}}, body: {type: string}, receivedAt: {type: string, format: date-time}}
        matches:
          type: array
          description: "the payments that it may be about, best first; not in lists"
          items: {type: object, required: [transfer, because], properties: {transfer: {$ref: "#/components/schemas/Transfer"}, because: {type: array, items: {type: string}}}}
    Changes:
      type: object
      description: "The data of the event changed"
      properties:
        transfers:
          type: array
          items:
            type: object
            required: [transactionId, processInstanceKey, state, changedAt]
            properties: {transactionId: {type: string}, processInstanceKey: {$ref: "#/components/schemas/Key"}, state: {type: string}, changedAt: {$ref: "#/components/schemas/Time"}}
        incidents:
          type: array
          items:
            type: object
            required: [incidentKey, processInstanceKey, createdAt]
            properties: {incidentKey: {$ref: "#/components/schemas/Key"}, processInstanceKey: {$ref: "#/components/schemas/Key"}, createdAt: {$ref: "#/components/schemas/Time"}, resolvedAt: {$ref: "#/components/schemas/Time"}}
        actions:
          type: array
          items:
            type: object
            required: [id, processInstanceKey, kind, state, changedAt]
            properties: {id: {type: string}, processInstanceKey: {$ref: "#/components/schemas/Key"}, kind: {type: string}, state: {type: string}, changedAt: {$ref: "#/components/schemas/Time"}}
        more: {type: boolean, description: "more has changed than is listed"}
    Overview:
      type: object
      description: "Payment counts by state (final states over 24 hours), rates for the last 60 minutes, and the store's lag"
      required: [payments, minutes, latency, openIncidents, openOrphans, openMessages, openBreaks, partitions, volumes]
      properties:
        payments: {type: object, additionalProperties: {type: integer}, description: "by PaymentState"}
        minutes: {type: array, items: {type: object, required: [at, started, ended], properties: {at: {$ref: "#/components/schemas/Time"}, started: {type: integer}, ended: {type: integer}}}}
        latency: {type: object, required: [count, p50, p90, p99], properties: {count: {type: integer}, p50: {type: integer}, p90: {type: integer}, p99: {type: integer}}}
        oldestWaiting: {$ref: "#/components/schemas/Transfer"}
        openIncidents: {type: integer}
        openOrphans: {type: integer}
        openMessages: {type: integer}
        openBreaks: {type: integer}
        partitions:
          type: array
          items:
            type: object
            required: [partition, position, timestamp, writtenAt, lag]
            properties: {partition: {type: integer}, position: {type: integer}, timestamp: {$ref: "#/components/schemas/Time"}, writtenAt: {$ref: "#/components/schemas/Time"}, lag: {type: integer}}
        volumes: {$ref: "#/components/schemas/Volumes"}
    Work:
      type: object
      required: [kind, count]
      additionalProperties: false
      properties:
        kind: {type: string, description: "doubts, exceptions, breaks, approvals, tasks, incidents, suspense, batches, failedRows, placesDown, railsPaused, floatsLow, submissions, files, statements, receivables, keys, stops, waits or webhooks"}
        count: {type: integer}
        oldestAt: {$ref: "#/components/schemas/Time"}
        unknown: {type: boolean, description: "the source could not be read, so count is a lower bound"}
    MoneyFlow:
      type: object
      description: "Each COMMITTED payment counts, for each tenant and currency, with the net of its postings in the tenant's account system."
      required: [from, step, unknownSteps, currencies]
      additionalProperties: false
      properties:
        from: {$ref: "#/components/schemas/Time"}
        step: {type: integer, description: "the length of a step in milliseconds"}
        unknownSteps: {type: array, items: {type: integer}, description: "the steps, from 0, whose figures the store cannot establish"}
        currencies:
          type: array
          items:
            type: object
            required: [currency, in, out]
            additionalProperties: false
            properties: {currency: {type: string}, in: {$ref: "#/components/schemas/MoneySeries"}, out: {$ref: "#/components/schemas/MoneySeries"}}
    MoneySeries:
      type: object
      required: [steps]
      additionalProperties: false
      properties:
        total: {type: string, description: "absent if a step is unknown"}
        steps: {type: array, items: {type: string}, description: "decimal amounts, oldest first; empty for an unknown step"}
    TransferSummary:
      type: object
      required: [kind]
      additionalProperties: false
      properties:
        kind: {type: string, description: "transfer, payout, collection, incoming, request, refund, return, assignment, correction or recovery"}
        payerName: {type: string}
        payeeName: {type: string}
        receipt: {type: string, description: "the rail's reference"}
        reasonCode: {type: string, description: "the code of a rejection; or, in doubt, OUTCOME_UNKNOWN, POSSIBLE_DUPLICATE, DECISION_CONTRADICTED, POSTING_REJECTED, BLOCKED, FLOW_STOPPED or JOURNAL_UNREADABLE"}
        duplicateOf: {type: string, description: "the payment that has the same receipt, or may have the same money"}
        holder: {type: string, description: "the name that the rail has for the payee, if the caller has given another one"}
        failure:
          type: object
          description: "the fields of a rejection"
          properties:
            side: {type: string, enum: [payer, payee]}
            debit: {$ref: "#/components/schemas/Amount"}
            fee: {$ref: "#/components/schemas/Amount"}
            period: {type: string, description: "of the payer's limit: hour, day, week, month or ever"}
        undone: {type: string, enum: [RETURNED, PARTLY_RETURNED, REFUNDED, PARTLY_REFUNDED]}
    Volumes:
      type: object
      description: "The payments of all tenants that ended in a period. A scheme transfer between two tenants of this hub counts on each side."
      required: [period, step, total, points]
      additionalProperties: false
      properties:
        period: {type: string}
        step: {type: integer, description: "the length of a point in milliseconds"}
        total: {$ref: "#/components/schemas/Volume"}
        points: {type: array, items: {$ref: "#/components/schemas/Volume"}, description: "oldest first; the last has not ended"}
    Volume:
      type: object
      required: [at, committed, aborted, currencies]
      additionalProperties: false
      properties:
        at: {$ref: "#/components/schemas/Time"}
        committed: {type: integer}
        aborted: {type: integer}
        successRate: {type: number, description: "committed / (committed + aborted), rounded down to four decimals; absent without payments"}
        currencies:
          type: array
          items:
            type: object
            required: [currency, committed, aborted]
            additionalProperties: false
            properties: {currency: {type: string}, committed: {$ref: "#/components/schemas/Sum"}, aborted: {$ref: "#/components/schemas/Sum"}}
    ReconciliationRequest:
      type: object
      required: [tenantId, date]
      additionalProperties: false
      properties:
        tenantId: {type: string}
        date: {type: string, format: date, description: "the day in the tenant's time zone"}
        statement: {$ref: "#/components/schemas/Statement"}
    StatementTable:
      type: object
      description: "the rows above a table's header, the header, and the first and the last rows below it"
      required: [rows, headerLine, positions]
      properties:
        rows: {type: array, items: {type: object, required: [line, cells], properties: {line: {type: integer}, cells: {type: array, items: {type: string}}}}}
        headerLine: {type: integer}
        positions: {type: object, additionalProperties: {type: integer}, description: "those of the columns that are recognised, from 1"}
    Statement:
      type: object
      additionalProperties: false
      properties:
        content: {type: string, writeOnly: true, description: "the CSV, xlsx, camt or MT940 file in base64, at most 32 MiB before encoding; without it, the statement is read from the rail"}
        name: {type: string}
        columns: {type: object, additionalProperties: {type: string}, description: "the file's headings, positions such as #9, or - for none, for columns such as id, amount and status"}
        reference: {type: string, description: "a template such as IMPS-{ref}-* for the cells of the column reference, or else of id"}
        ignore: {type: array, items: {type: string}, description: "a row with a cell that begins with one of these texts is no movement"}
        end: {type: string, description: "the first row with a cell that begins with this text is below the table"}
        currency: {type: string, description: "the currency of rows that name none"}
        covers: {type: array, items: {type: string, enum: [incoming, outgoing, external]}, description: "narrows the payments that must be on the statement"}
        rail: {type: string, description: "the one rail whose payments must be on it"}
        window: {type: string, description: "the settlement window whose rows are read"}
        account: {type: string, description: "the rail's account; selects one of a file's several"}
        replace: {type: boolean, description: "withdraws the day's earlier statements of the account"}
        directions: {type: object, additionalProperties: {type: string, enum: [in, out]}, description: "what the file's direction marks mean"}
        dateOrder: {type: string, enum: [dmy, mdy]}
        layout: {type: string, description: "a saved layout, which the other options change"}
        encoding: {type: string, description: "that of a CSV file, such as windows-1250"}
        separator: {type: string, description: "one character, or tab"}
        sheet: {type: string, description: "the worksheet that has the table"}
        headerLine: {type: integer, description: "the line of the header; with noHeader, the last line above the rows"}
        noHeader: {type: boolean}
        dateFormat: {type: string, description: "such as DDMMMYYYY"}
        decimalMark: {type: string, enum: [".", ","]}
        signs: {type: string, enum: [negative-out, positive-out, none], description: "the sign of money out in the amount or debit column"}
        fees: {type: string, enum: [included, extra], description: "whether an amount includes its row's fee"}
        statuses: {type: object, additionalProperties: {type: string, enum: [settled, pending, failed, reversed]}, description: "what the file's words for statuses mean"}
        opening: {type: array, items: {type: string}, description: "the labels of opening balances"}
        closing: {type: array, items: {type: string}, description: "the labels of closing balances"}
        totals: {type: array, items: {type: string}, description: "the labels of totals"}
        continued: {type: boolean, description: "a row with only a description continues the one above"}
        headings: {type: array, items: {type: string}, description: "of a saved layout that fits no other header"}
        newAccount: {type: boolean, description: "lets a file add an account to its rail where uploads need an approval"}
        knownAccountsOnly: {type: boolean, description: "holds a file that would add an account to its rail"}
        saveAs: {type: string, description: "saves the layout, with covers and rail, under this name, for later files with these headings"}
    Reconciliation:
      type: object
      required: [id, tenantId, date, timeZone, by, dryRun, state, createdAt]
      additionalProperties: false
      properties:
        id: {type: string}
        tenantId: {type: string}
        date: {type: string, format: date}
        timeZone: {type: string}
        by: {type: string, description: "the operator, or schedule"}
        dryRun: {type: boolean}
        statement: {$ref: "#/components/schemas/Statement"}
        state: {type: string, enum: [RUNNING, CLEAN, BREAKS, FAILED]}
        error: {type: string, description: "why it FAILED"}
        held:
          type: object
          description: "it FAILED only because its statement needs an operator's decision"
          additionalProperties: false
          properties:
            newAccounts: {type: array, items: {type: string}}
            knownAccounts: {type: array, items: {type: string}}
            replaces: {type: array, items: {$ref: "#/components/schemas/StatementTarget"}}
            fromRail: {type: boolean}
            statement: {$ref: "#/components/schemas/HeldStatement"}
            acceptedAs: {type: string, description: "the run that has stored the statement since"}
        accepts: {type: string, description: "the held run whose statement it has"}
        withdraws: {type: array, items: {type: string}, description: "the runs whose statements it withdraws or replaces for an action"}
        approved: {type: boolean, description: "a second operator has approved that action"}
        withdrawn: {type: boolean, description: "its own statement has been withdrawn or replaced since"}
        createdAt: {$ref: "#/components/schemas/Time"}
        endedAt: {$ref: "#/components/schemas/Time"}
        phase: {type: string, enum: [waiting, payments, statement, books, comparing]}
        processed: {type: integer, description: "items that the phase has handled"}
        result:
          type: object
          description: "set when the state is CLEAN or BREAKS"
          required: [payments, inFlight, atCutoff, breaks, breaksByKind, raised, totals, carried, cleared, uncovered, warnings]
          additionalProperties: false
          properties:
            payments: {type: integer, description: "the tenant's payments that started on the day"}
            inFlight: {type: integer, description: "those that are not final, and were not compared"}
            atCutoff: {type: integer, description: "those that are not on the statement, and may be on that of an adjacent day"}
            breaks: {type: integer}
            breaksByKind: {type: object, additionalProperties: {type: integer}}
            raised: {type: integer, description: "breaks that this run put into the exception queue"}
            totals: {type: array, items: {$ref: "#/components/schemas/CurrencyTotals"}}
            carried: {type: integer, description: "payments of earlier days that ended on this one and were compared"}
            cleared: {type: integer, description: "open breaks that this run closed"}
            uncovered: {type: integer, description: "committed payments with other institutions that this statement is not about, and no other has"}
            statement: {$ref: "#/components/schemas/StatementSummary"}
            warnings: {type: array, items: {type: string}, description: "what could not be checked"}
    CurrencyTotals:
      type: object
      required: [currency, hubDebits, hubCredits, booksDebits, booksCredits, booksFees, statement, statementFees]
      additionalProperties: false
      properties:
        currency: {type: string}
        hubDebits: {$ref: "#/components/schemas/Sum"}
        hubCredits: {$ref: "#/components/schemas/Sum"}
        booksDebits: {$ref: "#/components/schemas/Sum"}
        booksCredits: {$ref: "#/components/schemas/Sum"}
        booksFees: {$ref: "#/components/schemas/Sum"}
        statement: {$ref: "#/components/schemas/Sum"}
        statementFees: {$ref: "#/components/schemas/Sum"}
    Sum: {type: object, required: [count, amount], additionalProperties: false, properties: {count: {type: integer}, amount: {type: string}}}
    BreakKind: {type: string, enum: [missing-in-books, missing-in-statement, missing-in-hub, duplicate, different-amount, different-account, different-state, stale-hold, different-direction, wrong-total, balance-gap, suspense-difference]}
    Break:
      type: object
      required: [number, kind, source, transactionId, detail, fingerprint, open]
      additionalProperties: false
      properties:
        number: {type: integer}
        kind: {$ref: "#/components/schemas/BreakKind"}
        source: {type: string, enum: [books, statement]}
        side: {type: string, enum: [debit, credit, fee, hold]}
        transactionId: {type: string}
        processInstanceKey: {$ref: "#/components/schemas/Key"}
        state: {type: string, description: "the payment's"}
        amount: {type: string, description: "the payment's"}
        currency: {type: string}
        foundAmount: {type: string, description: "what the source has"}
        foundCurrency: {type: string}
        account: {type: string}
        place: {type: string, description: "books, tenants or rail:ID"}
        item: {$ref: "#/components/schemas/BreakItem"}
        compensable: {type: boolean, description: "the payer of this ABORTED payment can still be debited"}
        evidence: {type: string, description: "the postings, the hold or the lines of the statement"}
        detail: {type: string}
        fingerprint: {type: string, description: "the same in every run that finds this break"}
        inboxKey: {type: string, description: "its entry in the exception queue, /api/v1/inbox/{key}"}
        open: {type: boolean, description: "the break waits for an operator"}
    StatementTarget:
      type: object
      required: [reconciliationId, openBreaks]
      additionalProperties: false
      properties:
        reconciliationId: {type: string}
        name: {type: string}
        held: {$ref: "#/components/schemas/HeldStatement"}
        openBreaks: {type: integer}
        breaks: {type: array, description: "the first 20", items: {type: object, required: [breakId, kind, amount], properties: {breakId: {type: string}, kind: {$ref: "#/components/schemas/BreakKind"}, amount: {$ref: "#/components/schemas/Amount"}}}}
    HeldStatement:
      type: object
      description: "a statement that waits for an approval"
      required: [by, options, rows]
      additionalProperties: false
      properties:
        by: {type: string, description: "who has sent it"}
        checksum: {type: string, description: "the SHA-256 of the file; absent if it is read from its rail"}
        options: {type: object, description: "those that it was sent with"}
        layout: {type: object, description: "the saved layout that it is read with"}
        rows: {type: integer}
        totals: {type: array, description: "the sums of its positive and of its negative rows that have moved money", items: {$ref: "#/components/schemas/Amount"}}
        balances: {type: array, items: {type: object, required: [opening, closing], properties: {account: {type: string}, opening: {$ref: "#/components/schemas/Amount"}, closing: {$ref: "#/components/schemas/Amount"}}}}
        newAccounts: {type: array, items: {type: string}}
    StatementSummary:
      type: object
      description: "rows is the sum of matched, carried, reported and the counts of explained"
      required: [format, places, everywhere, directed, rows, matched, carried, reported, repeated, otherLines, explained, balances]
      additionalProperties: false
      properties:
        format: {type: string, enum: [table, mpesa, mojaloop, camt, mt940, rail]}
        layout: {type: string, description: "the saved layout that was used"}
        window: {type: string}
        places: {type: array, items: {type: string}, description: "the places whose payments must be on it"}
        everywhere: {type: boolean, description: "those of all other places must be too"}
        directed: {type: boolean, description: "it tells money in from money out"}
        rows: {type: integer}
        matched: {type: integer}
        carried: {type: integer, description: "rows of payments in flight"}
        reported: {type: integer, description: "rows that are part of a break"}
        repeated: {type: integer, description: "rows that an earlier statement has too"}
        newAccounts: {type: array, items: {type: string}, description: "the accounts that the rail's earlier statements do not have"}
        ignored: {type: array, description: "the first 100 rows that the layout ignores", items: {type: object, required: [line, descriptionText], properties: {line: {type: integer}, descriptionText: {type: string}}}}
        ignoredCount: {type: integer, description: "all rows that the layout ignores; otherLines includes them"}
        headings: {type: array, items: {type: string}, description: "the header, if the layout fits no other"}
        otherLines: {type: integer, description: "totals, balances, headings, notes, and rows of other windows"}
        explained:
          type: array
          items:
            type: object
            required: [kind, currency, count, amount]
            properties: {kind: {type: string, enum: [charge, interest, sweep, reversal, unsettled, booked]}, currency: {type: string}, count: {type: integer}, amount: {type: string}}
        balances: {type: array, items: {type: object, required: [currency, opening, closing], properties: {account: {type: string}, currency: {type: string}, opening: {type: string}, closing: {type: string}}}}
    BreakCase:
      type: object
      required: [id, tenantId, date, reconciliationId, state, openedAt, break, actions, booked]
      additionalProperties: false
      properties:
        id: {type: string, description: "its fingerprint"}
        tenantId: {type: string}
        date: {type: string, format: date}
        reconciliationId: {type: string, description: "the latest run that found it"}
        state: {type: string, enum: [OPEN, CLEARED, CLOSED]}
        owner: {type: string}
        openedAt: {$ref: "#/components/schemas/Time"}
        closedAt: {$ref: "#/components/schemas/Time"}
        booked: {type: boolean}
        reversed: {type: boolean, description: "its booking was reversed, and the difference has a new break"}
        closedBy: {type: string, description: "the operator who closed it, or the run that cleared it"}
        break: {$ref: "#/components/schemas/Break"}
        actions: {type: array, items: {type: string, enum: [dismiss, compensate, refund]}, description: "those that fit it now"}
        notes:
          type: array
          items:
            type: object
            required: [actionId, at, by, what, text]
            properties: {actionId: {type: string}, at: {$ref: "#/components/schemas/Time"}, by: {type: string}, what: {type: string}, assignee: {type: string}, text: {type: string}}
    BookingKind: {type: string, enum: [match, credit, debit, return, charge, transfer, write-off, end-rule, reversal]}
    BookingRequest:
      type: object
      required: [ids, reason, as]
      additionalProperties: false
      properties:
        ids: {type: array, minItems: 1, maxItems: 200, items: {type: string}}
        reason: {type: string}
        as: {$ref: "#/components/schemas/BookingKind"}
        transactionId: {type: string, description: "match, return: the payment"}
        transactionIds: {type: array, maxItems: 2000, items: {type: string}, description: "match: the payments of a set, beside those of its breaks"}
        charge: {type: string, description: "match: what the provider has kept. The rows must add up to the payments, less this"}
        account: {type: string, description: "credit: the account, as the customer should have typed it; debit: the account"}
        reference: {type: string, description: "credit: the receipt; return: the provider's id of it"}
        suggested: {type: boolean, description: "match: takes the suggested matches of the break's day and rail, up to 200"}
        ruleLimit: {type: string, description: "charge, transfer: makes a rule for later rows up to this amount"}
        ruleText: {type: string, description: "what their description contains"}
    Booking:
      type: object
      required: [kind]
      properties:
        kind: {$ref: "#/components/schemas/BookingKind"}
        reverses: {$ref: "#/components/schemas/BookingKind"}
        reversals: {type: integer, description: "as in the break's item"}
        id: {type: string, description: "the row's"}
        key: {type: string}
        place: {type: string}
        day: {type: string}
        amount: {$ref: "#/components/schemas/Amount"}
        descriptionText: {type: string}
        reference: {type: string}
        set:
          type: object
          description: "the break's part in a match of several rows and payments. The first part has the payments and the charge"
          required: [id, breaks, rows]
          properties:
            id: {type: string}
            breaks: {type: integer}
            rows: {type: array, items: {$ref: "#/components/schemas/MatchedRow"}}
            payments: {type: array, items: {type: object, required: [transactionId, amount], properties: {transactionId: {type: string}, amount: {type: string}}}}
            charge: {type: string}
        rule: {type: object, required: [descriptionText, limit], properties: {descriptionText: {type: string}, limit: {type: string}}}
        breakId: {type: string}
        actionId: {type: string}
        by: {type: string}
        at: {$ref: "#/components/schemas/Time"}
    BookingRule: {allOf: [{$ref: "#/components/schemas/Booking"}], required: [place, amount, rule, breakId, actionId, by, at]}
    MatchedRow: {type: object, required: [id, key, day, amount], properties: {id: {type: string}, key: {type: string}, day: {type: string}, amount: {type: string}}}
    BreakItem:
      type: object
      required: [key, place, day, amount, currency, bookings]
      properties:
        id: {type: string, description: "the row's; absent if a row is missing"}
        reversals: {type: integer, description: "how many earlier bookings of the difference were reversed"}
        key: {type: string}
        place: {type: string}
        day: {type: string}
        amount: {type: string, description: "what the provider has beyond the hub"}
        currency: {type: string}
        direction: {type: string, enum: [in, out]}
        date: {type: string}
        descriptionText: {type: string}
        account: {type: string}
        reference: {type: string, description: "the row's own"}
        openRows: {type: array, items: {$ref: "#/components/schemas/MatchedRow"}, description: "the rows of the break's payment that it does not explain"}
        lacksRow: {type: boolean, description: "none of the payment's rows is its movement"}
        staleBooking: {type: string, description: "the break whose booking has become wrong, and must be reversed"}
        namedOriginal: {type: string, description: "the payment that the row of a return names, although the return is booked on another one"}
        bookings: {type: array, items: {$ref: "#/components/schemas/BookingKind"}}
    OpenItem:
      type: object
      required: [place, currency, reference, amount]
      properties:
        place: {type: string}
        currency: {type: string}
        date: {type: string}
        reference: {type: string, description: "empty for the sum of those that are not listed"}
        amount: {type: string}
        breakId: {type: string}
        paidOn: {type: string}
    DayItem:
      type: object
      required: [reference, amount]
      properties:
        reference: {type: string}
        amount: {type: string}
        processInstanceKey: {type: string}
        breakId: {type: string}
        descriptionText: {type: string}
    BreakSelection:
      type: object
      required: [ids, reason]
      additionalProperties: false
      properties:
        ids: {type: array, minItems: 1, maxItems: 200, items: {type: string}}
        reason: {type: string}
        assignee: {type: string, description: "only for assign"}
    DaySignature:
      type: object
      required: [date, actionId, preparedBy, preparedAt, signedBy, signedAt]
      properties:
        date: {type: string, format: date}
        actionId: {type: string}
        preparedBy: {type: string}
        preparedAt: {$ref: "#/components/schemas/Time"}
        signedBy: {type: string}
        signedAt: {$ref: "#/components/schemas/Time"}
    DayLine:
      type: object
      required: [date, state, changed]
      properties:
        date: {type: string, format: date}
        state: {type: string, enum: [DRAFT, PENDING, SIGNED]}
        signature: {$ref: "#/components/schemas/DaySignature"}
        changed: {type: boolean, description: "it has changed since it was signed"}
    DayEntry:
      type: object
      required: [date, place, currency, category, count, amount]
      properties:
        date: {type: string, format: date}
        place: {type: string}
        currency: {type: string}
        category: {type: string, enum: [in, out, refunds, fees, suspense, charges, transfers, write-offs]}
        grant: {type: string, description: "the named grant that has paid the entry's payments"}
        ledgerAccount: {type: string, description: "the account that one of the tenant's accountRules has chosen"}
        raised: {$ref: "#/components/schemas/Sum"}
        count: {type: integer}
        amount: {type: string, description: "negative if it lowers the position"}
        bookedOn: {type: string, format: date, description: "of a change: the later signed day that has it"}
    DayClose:
      type: object
      description: "See docs/guides/operate/close-the-day.md"
      required: [tenantId, date, state, positions, entries, changes, journal, timeZone, reconciliationId, readAt, endsAt, openBreaks, withoutStatement, warnings]
      additionalProperties: false
      properties:
        tenantId: {type: string}
        date: {type: string, format: date}
        timeZone: {type: string}
        state: {type: string, enum: [DRAFT, PENDING, SIGNED]}
        receivables:
          type: array
          description: "the receivables from that day and before that are open now, by currency and by their age now. They are not signed"
          items:
            type: object
            required: [days, count, owed]
            properties:
              days: {type: string, enum: ["0-30", "31-60", "61-90", "over 90"]}
              count: {type: integer}
              owed: {$ref: "#/components/schemas/Amount"}
        reconciliationId: {type: string, description: "the run that the figures come from"}
        readAt: {$ref: "#/components/schemas/Time"}
        endsAt: {$ref: "#/components/schemas/Time"}
        previous: {type: string, format: date, description: "the signed day that the opening positions continue"}
        positions:
          type: array
          items:
            type: object
            required: [place, currency, opening, in, out, refunds, fees, suspense, transfers, adjustments, inFlight, closing]
            properties:
              place: {type: string, description: "books, rail:ID or tenant:ID"}
              currency: {type: string}
              opening: {type: string}
              in: {$ref: "#/components/schemas/Sum"}
              out: {$ref: "#/components/schemas/Sum"}
              refunds: {$ref: "#/components/schemas/Sum"}
              refundsIn: {$ref: "#/components/schemas/Sum"}
              refundsOut: {$ref: "#/components/schemas/Sum"}
              fees: {$ref: "#/components/schemas/Sum"}
              suspense: {$ref: "#/components/schemas/Sum"}
              transfers: {$ref: "#/components/schemas/Sum"}
              adjustments: {$ref: "#/components/schemas/Sum"}
              inFlight: {$ref: "#/components/schemas/Sum"}
              closing: {type: string}
              statementBalance: {type: string}
              difference: {type: string, description: "statementBalance less closing"}
        entries: {type: array, items: {$ref: "#/components/schemas/DayEntry"}}
        changes: {type: array, items: {$ref: "#/components/schemas/DayEntry"}, description: "what has changed since the signature"}
        journal:
          type: array
          items: {type: object, required: [ledgerAccount, currency, memo], properties: {ledgerAccount: {type: string}, currency: {type: string}, debit: {type: string}, credit: {type: string}, memo: {type: string}, category: {type: string}, adjusts: {type: string}, grant: {type: string}}}
        openWork: {$ref: "#/components/schemas/SignedWork"}
        openBreaks: {type: integer}
        openItems: {type: array, items: {$ref: "#/components/schemas/OpenItem"}, description: "they add up to the difference of each position"}
        accountCodes: {type: object, additionalProperties: {type: string}}
        withoutStatement: {type: array, items: {type: string}, description: "rails that have payments and no statement"}
        warnings: {type: array, items: {type: string}}
        obstacle: {type: string, description: "why it cannot be signed now"}
        pending: {$ref: "#/components/schemas/Action"}
        signature: {$ref: "#/components/schemas/DaySignature"}
    Reconciliations:
      type: object
      required: [items]
      additionalProperties: false
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Reconciliation"}}
        next: {type: string}
        total: {type: integer}
        moreThanTotal: {type: boolean}
    Breaks:
      type: object
      required: [items]
      additionalProperties: false
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Break"}}
        next: {type: string}
        total: {type: integer}
        moreThanTotal: {type: boolean}
    Found:
      type: object
      description: A few of each kind
      required: [transfers, transactionRequests, instances, incidents, inbound, messages]
      properties:
        transfers: {type: array, items: {$ref: "#/components/schemas/Transfer"}}
        transactionRequests: {type: array, items: {$ref: "#/components/schemas/Transfer"}}
        instances: {type: array, items: {$ref: "#/components/schemas/Instance"}}
        incidents: {type: array, items: {$ref: "#/components/schemas/Incident"}}
        inbound: {type: array, items: {$ref: "#/components/schemas/Inbound"}}
        messages: {type: array, items: {$ref: "#/components/schemas/Message"}}
        rejections: {type: array, items: {$ref: "#/components/schemas/RejectedRequest"}}
        others: {type: array, items: {type: object, required: [kind, id], properties: {kind: {type: string, enum: [batches, actions, breaks, reconciliations, keys]}, id: {type: string}}}}
    ErrorCode:
      type: object
      required: [id, errorCode, errorMessage, recoverable]
      additionalProperties: false
      properties:
        id: {type: integer}
        errorCode: {type: string}
        errorMessage: {type: string}
        transactionType: {type: string}
        recoverable: {type: boolean}
    Page:
      type: object
      required: [content, totalElements]
      additionalProperties: false
      properties:
        content: {type: array, items: {type: object}}
        totalElements: {type: integer}
        totalPages: {type: integer}
        number: {type: integer}
        size: {type: integer}
        numberOfElements: {type: integer}
        first: {type: boolean}
        last: {type: boolean}
        empty: {type: boolean}
    Detail: {type: object, required: [tasks, variables], properties: {transfer: {type: object}, transactionRequest: {type: object}, tasks: {type: array, items: {type: object}}, variables: {type: array, items: {type: object}}}}
    WorkList:
      type: object
      required: [items, unreadable]
      additionalProperties: false
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/WorkItem"}}
        next: {type: string}
        unreadable: {type: array, items: {type: string}, description: "the kinds that could not be read, so that their items may be missing"}
    WorkItem:
      type: object
      required: [id, kind, amounts, summary, about, offers]
      additionalProperties: false
      properties:
        id: {type: string, description: "the kind, a colon and a name that stays the same while the item is open"}
        kind: {type: string, description: "as in Work"}
        tenantId: {type: string, description: "absent if it belongs to no tenant, or to several"}
        since: {$ref: "#/components/schemas/Time"}
        amounts: {type: array, items: {$ref: "#/components/schemas/Amount"}}
        summary: {type: string, description: "what happened, in one English sentence without personal data"}
        cause:
          type: string
          description: >-
            A code for what happened. doubts: the payment's reasonCode. exceptions: the name of a message of the hub's own, or else its
            outcome. breaks: the break's kind. approvals: the action's kind. incidents: the errorType. batches: draft or duplicate.
            railsPaused: operator or itself.
            webhooks: failing or paused.
            stops: ledger, engine or restore.
        about: {$ref: "#/components/schemas/WorkSubject"}
        facts: {$ref: "#/components/schemas/WorkFacts"}
        evidence: {$ref: "#/components/schemas/WorkEvidence"}
        offers: {type: array, items: {$ref: "#/components/schemas/Offer"}}
        unchecked: {type: array, items: {$ref: "#/components/schemas/UncheckedOffer"}}
    WorkEvidence:
      type: object
      description: "The item that the action of an approval is about. Its fields are those of a WorkItem."
      required: [id, kind, amounts, summary, about]
      additionalProperties: false
      properties:
        id: {type: string}
        kind: {type: string}
        tenantId: {type: string}
        since: {$ref: "#/components/schemas/Time"}
        amounts: {type: array, items: {$ref: "#/components/schemas/Amount"}}
        summary: {type: string}
        cause: {type: string}
        about: {$ref: "#/components/schemas/WorkSubject"}
        facts: {$ref: "#/components/schemas/WorkFacts"}
    WorkFacts:
      type: object
      description: "Who and where an item is about. A caller who may not see personal data gets none of the fields from payerName on."
      additionalProperties: false
      properties:
        variant: {type: string, description: "tells the cases of one cause apart, such as in or out for a statement's row"}
        place: {type: string, description: "the rail or the account system"}
        operation: {type: string}
        amount: {$ref: "#/components/schemas/Amount"}
        debit: {$ref: "#/components/schemas/Amount"}
        recorded: {$ref: "#/components/schemas/Amount"}
        code: {type: string, description: "why a payment has failed"}
        date: {type: string}
        rows: {type: integer, description: "the rows or payouts that the item is about"}
        totalRows: {type: integer}
        client: {type: string, description: "the name of an API key's client"}
        flow: {type: string}
        step: {type: string}
        by: {type: string, description: "the operator who has caused the item"}
        payerName: {type: string, description: "a name, or else an identifier"}
        payeeName: {type: string}
        account: {type: string}
        typed: {type: string, description: "what a payer has given as the account"}
        file: {type: string}
        message: {type: string}
        report: {type: string, description: "the text of a provider, a worker or a statement's row"}
        reason: {type: string, description: "the text of an operator"}
    Restriction:
      type: object
      required: [route, tenants]
      additionalProperties: false
      properties:
        route: {type: string, description: "a method and the pattern of a path"}
        tenants: {type: array, items: {type: string}, description: "the only tenants for which the caller may use it; often none"}
    LedgerEntry:
      type: object
      required: [at, operation, reference, amount, balance]
      additionalProperties: false
      properties:
        at: {$ref: "#/components/schemas/Time"}
        operation: {type: string}
        reference: {type: string}
        amount: {$ref: "#/components/schemas/SignedAmount"}
        balance: {$ref: "#/components/schemas/SignedAmount"}
        grant: {type: string, description: "the grant that has moved the money, or whose money a correction has taken back"}
        payment:
          type: object
          description: "it names only the parties whose account this is not, by name or else by identifier"
          required: [transactionId, kind]
          properties: {transactionId: {type: string}, kind: {type: string}, payerName: {type: string}, payeeName: {type: string}}
    SignedAmount:
      type: object
      required: [amount, currency]
      additionalProperties: false
      properties:
        amount: {type: string, description: "a decimal number, which may be negative"}
        currency: {type: string}
    Delivery:
      type: object
      required: [id, state, event, attempts]
      additionalProperties: false
      properties:
        id: {type: string}
        state: {type: string, enum: [pending, succeeded, failed]}
        event: {type: object, additionalProperties: true, description: "the request's body, as /v1 describes it"}
        attempts:
          type: array
          items:
            type: object
            required: [at]
            additionalProperties: false
            properties: {at: {type: string, format: date-time}, status: {type: integer}, error: {type: string}}
        nextAttemptAt: {type: string, format: date-time}
    WorkSubject:
      type: object
      additionalProperties: false
      properties:
        transactionId: {type: string}
        processInstanceKey: {$ref: "#/components/schemas/Key"}
        batchId: {type: string}
        breakId: {type: string}
        inboxKey: {type: string}
        actionId: {type: string}
        incidentKey: {$ref: "#/components/schemas/Key"}
        userTaskKey: {$ref: "#/components/schemas/Key"}
        reconciliationId: {type: string}
        submissionId: {type: string}
        rail: {type: string}
        system: {type: string, description: "a further account system"}
    Offer:
      type: object
      description: "A request that can be sent as it is, once the inputs, and a reason if it needs one, are added to its body"
      required: [id, kind, label, method, path, body, inputs, needsReason, approval]
      additionalProperties: false
      properties:
        id: {type: string, description: "unique within the item, such as decide:done"}
        kind: {type: string, description: "the kind of action; or approve, refuse, reject-batch, retry-rows, dismiss-rows, download or complete-task, which start none and have no dry run"}
        label: {type: string}
        method: {type: string, enum: [POST]}
        path: {type: string}
        body: {type: object, additionalProperties: true}
        inputs: {type: array, items: {type: string}, description: "the fields of the body that only the operator knows"}
        needsReason: {type: boolean, description: "if false, the body must have no reason"}
        approval: {type: boolean, description: "a second user would have to approve it"}
        effect: {type: string, description: "absent if it depends on the inputs, or if the caller may not see personal data"}
        main: {type: boolean, description: "the evidence favours this offer; at most one of an item has it"}
    UncheckedOffer:
      type: object
      description: "A request that may be possible too, but whose check has failed"
      required: [id, label, error]
      additionalProperties: false
      properties:
        id: {type: string}
        label: {type: string}
        error: {type: string}
    SignedWork:
      type: object
      description: "The tenant's list of work when the signature was requested"
      required: [count, items]
      additionalProperties: false
      properties:
        count: {type: integer}
        items:
          type: array
          description: "the oldest 1000"
          items: {type: object, required: [id], additionalProperties: false, properties: {id: {type: string}, transactionId: {type: string}, since: {$ref: "#/components/schemas/Time"}}}
        unreadable: {type: array, items: {type: string}, description: "the kinds that count and items may lack"}
