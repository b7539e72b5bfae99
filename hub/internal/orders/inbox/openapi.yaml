openapi: 3.0.3
info:
  title: payhub inbox API
  version: "1"
  description: Connectors submit callbacks from payment rails here. See docs/concepts/payment-lifecycle.md.
# A client certificate needs no header, and in the mode none no credential is needed.
security:
  - {}
  - bearer: []
paths:
  /inbox/v1/messages:
    post:
      operationId: sendMessage
      summary: Submit an inbound message
      description: Acknowledge the original sender only after a 202.
      parameters:
        - name: wait
          in: query
          description: How long to wait for an outcome, at most 30s.
          schema: {type: string, example: 2s}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Message"}
      responses:
        "202":
          description: Accepted and durably stored.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Receipt"}
        "400": {description: The message is invalid., content: &error {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
        "403": {description: The caller lacks the role connector.}
        "404": {description: The tenant is unknown., content: *error}
        "503": {description: The message may not have been stored. Retry., content: *error}
components:
  securitySchemes:
    bearer: {type: http, scheme: bearer, description: An OIDC access token or an API key. An invalid one gets 401 and a missing role 403.}
  schemas:
    Message:
      type: object
      required: [tenant, name]
      description: Needs a key or at least one alias.
      properties:
        tenant: {type: string}
        channel: {type: string, description: "The rail, such as mojaloop, gsma, mpesa or ams."}
        source: {type: string, description: The sender's name on that rail.}
        name: {type: string, description: The BPMN message name.}
        key: {type: string, description: The correlation key.}
        id: {type: string, description: "Identifies the message within its channel. Without it, duplicates are not detected."}
        variables: {type: object, description: The message's variables.}
        raw:
          type: object
          description: The request as it was received, without credentials.
          properties:
            method: {type: string}
            path: {type: string}
            headers: {type: object, additionalProperties: {type: string}}
            body: {type: string}
            receivedAt: {type: string, format: date-time}
        facts:
          type: object
          description: Used to detect late successes and to suggest matching payments.
          properties:
            amount: {type: object, properties: {amount: {type: string}, currency: {type: string}}}
            payer: {type: string}
            payee: {type: string}
            state: {type: string, description: "committed, completed, success, successful and done count as success."}
            collected: {type: boolean, description: "The rail collected the payer's money, as M-PESA does."}
        aliases:
          type: array
          description: Idempotency keys or bound keys of the payment, most likely first.
          items: {type: object, required: [api, key], properties: {api: {type: string}, key: {type: string}}}
        patienceSeconds: {type: integer, minimum: 0, description: "The TTL: how long the message is buffered before it is late or orphaned."}
      example:
        tenant: greenbank
        channel: gsma
        id: callback-41
        name: transfer-fulfilled
        key: e6dcbf32-bd02-527c-afcc-67ab50fb291c
        variables: {status: completed}
        facts: {state: completed}
        patienceSeconds: 30
    Receipt:
      type: object
      required: [key, instance, duplicate]
      properties:
        key: {type: string, description: The message's id in /api/v1/inbox.}
        instance: {type: string, description: The key of the instance or the receipt that tracks the message.}
        duplicate: {type: boolean}
        status:
          type: object
          properties:
            outcome: {type: string, description: "correlated, started, buffered, forwarded, duplicate, late or orphaned."}
            reason: {type: string}
    Error:
      type: object
      required: [error]
      properties:
        error: {type: string}
        cure: {type: string, description: A hint.}
