openapi: 3.1.0
info:
  title: payhub payments
  version: '1'
  description: |
    One request makes a transfer, a payout, a collection or a request to pay, and returns one payment object.
    An unknown field or query parameter is a 400. Responses may gain fields.
    After a 429, a 5xx or no response, repeat the same request with the same `Idempotency-Key`.
    Every response has the header `X-Request-Id`, which the hub's log and audit stream have too.
servers:
  - url: /
security:
  - bearer: []
  - {}
paths:
  /v1/payments:
    post:
      operationId: createPayment
      tags: [payments]
      summary: Create a payment
      description: |
        A `from` on a rail makes a collection, and one at another tenant or DFSP makes a request to pay.
        A repeated request returns the same payment as it is now.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/Prefer'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PaymentRequest'}
      responses:
        '201': {$ref: '#/components/responses/Payment'}
        default: {$ref: '#/components/responses/Problem'}
    get:
      operationId: listPayments
      tags: [payments]
      summary: List payments
      description: |
        Both sides of a payment see it. The newest comes first, and a list may be a moment behind.
        A page may be short or empty. Continue until there is no `next`.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - {name: state, in: query, description: Only this state., schema: {$ref: '#/components/schemas/State'}}
        - {name: kind, in: query, description: Only this kind., schema: {$ref: '#/components/schemas/Kind'}}
        - {name: createdFrom, in: query, description: Created at this time or later., schema: {type: string, format: date-time}}
        - {name: createdBefore, in: query, description: Created before this time., schema: {type: string, format: date-time}}
        - {name: reference, in: query, description: The caller's reference., schema: {$ref: '#/components/schemas/Line'}}
        - {name: batch, in: query, description: The id of a batch., schema: {$ref: '#/components/schemas/Line'}}
        - {name: original, in: query, description: A refunded or returned payment., schema: {$ref: '#/components/schemas/Line'}}
        - {name: after, in: query, description: The `next` of the previous page., schema: {$ref: '#/components/schemas/Cursor'}}
        - {name: limit, in: query, description: The size of a page., schema: {type: integer, minimum: 1, maximum: 200, default: 50}}
      responses:
        '200':
          description: One page.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PaymentList'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/payments/check:
    post:
      operationId: checkPayment
      tags: [payments]
      summary: Check a payment without creating it
      description: |
        Validates and routes the request, and applies the rules that its first rail declares. It looks up no party and no balance.
      parameters:
        - $ref: '#/components/parameters/Tenant'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PaymentRequest'}
      responses:
        '200':
          description: The way that the payment would take now.
          content:
            application/json:
              schema:
                type: object
                required: [kind]
                properties:
                  kind: {type: string, enum: [transfer, payout, collection, request]}
                  rail: {type: string, description: The first rail that the payment would try.}
                  institution: {type: string, description: "The other party's institution, if the payment takes no rail."}
        default: {$ref: '#/components/responses/Problem'}
  /v1/payments/{id}:
    get:
      operationId: getPayment
      tags: [payments]
      summary: Read a payment
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/ID'
        - $ref: '#/components/parameters/Prefer'
      responses:
        '200': {$ref: '#/components/responses/Payment'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/payments/{id}/confirm:
    post:
      operationId: confirmPayment
      tags: [payments]
      summary: Confirm a payment
      description: |
        Accepts a quote or a request to pay, or passes on the payer's one-time password.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/ID'
        - $ref: '#/components/parameters/Prefer'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ConfirmRequest'}
      responses:
        '200': {$ref: '#/components/responses/Payment'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/payments/{id}/cancel:
    post:
      operationId: cancelPayment
      tags: [payments]
      summary: Cancel a payment
      description: |
        Stops a payment that has not been sent to the payee's side, or declines a request to pay. A later one is a 409.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/ID'
        - $ref: '#/components/parameters/Prefer'
      responses:
        '200': {$ref: '#/components/responses/Payment'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/payments/{id}/refunds:
    post:
      operationId: refundPayment
      tags: [payments]
      summary: Refund a payment
      description: |
        The payee's side pays back. The refund is a payment of its own.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/ID'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/Prefer'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RefundRequest'}
      responses:
        '201': {$ref: '#/components/responses/Payment'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/parties/{type}/{id}:
    get:
      operationId: getParty
      tags: [parties]
      summary: Look up a name
      description: |
        Each caller may make 10 lookups a second at each node. The default `institution` is that of a payment.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - {name: type, in: path, required: true, schema: {$ref: '#/components/schemas/PartyType'}}
        - $ref: '#/components/parameters/ID'
        - {name: institution, in: query, description: A tenant or a rail., schema: {$ref: '#/components/schemas/Line'}}
        - {name: currency, in: query, description: That of the account., schema: {$ref: '#/components/schemas/Currency'}}
        - {name: bankCode, in: query, description: The party's bank on a rail., schema: {$ref: '#/components/schemas/Line'}}
      responses:
        '200':
          description: The party.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Party'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/accounts/{type}/{id}/balance:
    get:
      operationId: getBalance
      tags: [parties]
      summary: Read a balance
      description: |
        The key must list the account under this identifier. The request counts as a lookup.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - {name: type, in: path, required: true, schema: {$ref: '#/components/schemas/PartyType'}}
        - $ref: '#/components/parameters/ID'
        - {name: subId, in: query, description: That of the party., schema: {$ref: '#/components/schemas/Line'}}
      responses:
        '200':
          description: The balance as the account system has it now.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Balance'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/batches:
    post:
      operationId: createBatch
      tags: [batches]
      summary: Create a batch
      description: |
        One invalid payment rejects the whole batch.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BatchRequest'}
      responses:
        '201': {$ref: '#/components/responses/Batch'}
        default: {$ref: '#/components/responses/Problem'}
    get:
      operationId: listBatches
      tags: [batches]
      summary: List batches
      description: |
        The newest comes first, and a list may be a moment behind. A key with limited accounts sees only its own batches.
        A page may be short or empty. Continue until there is no `next`.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - {name: state, in: query, description: Only this state., schema: {$ref: '#/components/schemas/BatchState'}}
        - {name: createdFrom, in: query, description: Created at this time or later., schema: {type: string, format: date-time}}
        - {name: createdBefore, in: query, description: Created before this time., schema: {type: string, format: date-time}}
        - {name: after, in: query, description: The `next` of the previous page., schema: {$ref: '#/components/schemas/Cursor'}}
        - {name: limit, in: query, description: The size of a page., schema: {type: integer, minimum: 1, maximum: 200, default: 50}}
      responses:
        '200':
          description: One page.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BatchList'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/batches/{id}:
    get:
      operationId: getBatch
      tags: [batches]
      summary: Read a batch
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/ID'
      responses:
        '200': {$ref: '#/components/responses/Batch'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/batches/{id}/cancel:
    post:
      operationId: cancelBatch
      tags: [batches]
      summary: Cancel a batch
      description: |
        Payments that were sent continue unless their rail cancels them, and the others are not made.
        `counts.notStopped` has those that are paid or may still be. The batch is `IN_PROGRESS` until they have ended.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/ID'
      responses:
        '200': {$ref: '#/components/responses/Batch'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/events:
    get:
      operationId: listEvents
      tags: [events]
      summary: Read the event feed
      description: |
        The oldest event comes first. A cursor never skips an event, and gets 410 if a restore or the retention has ended it.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - {name: after, in: query, description: The `next` of the previous page., schema: {$ref: '#/components/schemas/Cursor'}}
        - {name: include, in: query, description: Adds the events of batches., schema: {type: string, enum: [batches]}}
        - {name: since, in: query, description: Where to start without `after`., schema: {type: string, format: date-time}}
        - {name: limit, in: query, description: The size of a page., schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
      responses:
        '200':
          description: One page.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/EventList'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/webhooks:
    post:
      operationId: createWebhook
      tags: [webhooks]
      summary: Create a webhook
      description: |
        Each later `Event` is posted to the URL, signed as Standard Webhooks specifies.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/WebhookRequest'}
      responses:
        '201':
          description: The webhook with its secret.
          links:
            listDeliveries: {operationId: listDeliveries, parameters: {id: '$response.body#/id'}}
            rotateWebhookSecret: {operationId: rotateWebhookSecret, parameters: {id: '$response.body#/id'}}
            deleteWebhook: {operationId: deleteWebhook, parameters: {id: '$response.body#/id'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Webhook'}
        default: {$ref: '#/components/responses/Problem'}
    get:
      operationId: listWebhooks
      tags: [webhooks]
      summary: List webhooks
      parameters:
        - $ref: '#/components/parameters/Tenant'
      responses:
        '200':
          description: The webhooks without their secrets.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WebhookList'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/webhooks/{id}:
    delete:
      operationId: deleteWebhook
      tags: [webhooks]
      summary: Delete a webhook
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/ID'
      responses:
        '204':
          description: It is deleted.
        default: {$ref: '#/components/responses/Problem'}
  /v1/webhooks/{id}/rotate:
    post:
      operationId: rotateWebhookSecret
      tags: [webhooks]
      summary: Replace a webhook's secret
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/ID'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RotationRequest'}
      responses:
        '200':
          description: The webhook with its new secret.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Webhook'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/webhooks/{id}/deliveries:
    get:
      operationId: listDeliveries
      tags: [webhooks]
      summary: Read a webhook's delivery log
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/ID'
        - {name: state, in: query, description: Only this state., schema: {$ref: '#/components/schemas/DeliveryState'}}
        - {name: after, in: query, description: The `next` of the previous page., schema: {$ref: '#/components/schemas/Cursor'}}
        - {name: limit, in: query, description: The size of a page., schema: {type: integer, minimum: 1, maximum: 200, default: 50}}
      responses:
        '200':
          description: One page, with the newest event first.
          links:
            resendDelivery: {operationId: resendDelivery, parameters: {id: $request.path.id, event: '$response.body#/items/0/id'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DeliveryList'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/webhooks/{id}/deliveries/{event}/resend:
    post:
      operationId: resendDelivery
      tags: [webhooks]
      summary: Send an event again
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/ID'
        - {name: event, in: path, required: true, schema: {type: string, minLength: 1}}
      responses:
        '202':
          description: The delivery is pending.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Delivery'}
        default: {$ref: '#/components/responses/Problem'}
components:
  securitySchemes:
    bearer: {type: http, scheme: bearer, description: An API key or an access token.}
  parameters:
    Tenant:
      name: Platform-TenantId
      in: header
      description: Required unless the credential has only one tenant.
      schema: {type: string}
      example: greenbank
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      required: true
      description: The same key with another request is a 409.
      schema: {type: string, pattern: '^[!-~]{1,128}$'}
    Prefer:
      name: Prefer
      in: header
      description: '`wait=N` delays the response for up to N seconds, at most 8, until the payment is final or has a `nextAction`.'
      schema: {type: string}
      example: wait=5
    ID: {name: id, in: path, required: true, schema: {type: string, minLength: 1}}
  headers:
    RequestID:
      description: Identifies this request in the hub's log and audit stream.
      schema: {type: string}
    Replayed:
      description: Is `true` if an earlier request had this idempotency key.
      schema: {type: string}
  responses:
    Payment:
      description: The payment.
      links:
        getPayment: {operationId: getPayment, parameters: {id: '$response.body#/id'}}
        confirmPayment: {operationId: confirmPayment, parameters: {id: '$response.body#/id'}}
        cancelPayment: {operationId: cancelPayment, parameters: {id: '$response.body#/id'}}
        refundPayment: {operationId: refundPayment, parameters: {id: '$response.body#/id'}}
      headers:
        X-Request-Id: {$ref: '#/components/headers/RequestID'}
        Idempotent-Replayed: {$ref: '#/components/headers/Replayed'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Payment'}
    Batch:
      description: The batch.
      links:
        getBatch: {operationId: getBatch, parameters: {id: '$response.body#/id'}}
        cancelBatch: {operationId: cancelBatch, parameters: {id: '$response.body#/id'}}
      headers:
        X-Request-Id: {$ref: '#/components/headers/RequestID'}
        Idempotent-Replayed: {$ref: '#/components/headers/Replayed'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Batch'}
    Problem:
      description: An error, as RFC 9457 defines it.
      headers:
        X-Request-Id: {$ref: '#/components/headers/RequestID'}
        Retry-After: {description: Seconds to wait after a 429 or 503., schema: {type: integer}}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
  schemas:
    Problem:
      type: object
      required: [type, title, status, code, detail]
      properties:
        type: {type: string}
        title: {type: string}
        status: {type: integer}
        code:
          type: string
          enum: [invalid_request, invalid_signature, unauthorized, forbidden, not_found, method_not_allowed, idempotency_key_reused,
            invalid_state, not_refundable, cursor_expired, too_large, unsupported_media_type, not_supported, too_many_requests,
            internal_error, service_unavailable]
        detail: {type: string}
        errors: {type: array, items: {$ref: '#/components/schemas/FieldError'}}
    FieldError:
      type: object
      required: [field, detail]
      properties:
        field: {type: string, description: 'A header, a query parameter, or a path such as `to.id`.'}
        detail: {type: string}
    Amount:
      type: string
      description: A decimal number above zero, with no more decimal places than its currency has.
      pattern: '^([1-9][0-9]{0,17}(\.[0-9]{1,4})?|0\.0{0,3}[1-9][0-9]{0,3})$'
    Currency: {type: string, description: A code of ISO 4217., pattern: '^[A-Z]{3}$'}
    State: {type: string, enum: [RECEIVED, RESERVED, COMMITTED, ABORTED, IN_DOUBT]}
    Kind: {type: string, enum: [transfer, payout, collection, incoming, request, refund, return, assignment, correction, recovery]}
    PartyType: {type: string, enum: [MSISDN, EMAIL, PERSONAL_ID, BUSINESS, DEVICE, ACCOUNT_ID, IBAN, ALIAS]}
    Text: {type: string, maxLength: 140, pattern: "^[^\\x00-\\x1f\\x7f-\\x9f\uFFFD]*$"}
    Line: {type: string, pattern: '^[^\x00-\x1f\x7f-\x9f]*$'}
    Cursor: {type: string, pattern: '^[!-~]*$'}
    Code: {type: string, pattern: '^[!-~]{1,35}$'}
    Strings: {type: object, additionalProperties: {type: string}}
    Attributes:
      type: object
      description: Values that a rail, a hook or an account system defines.
      maxProperties: 16
      propertyNames: {pattern: '^[!-~]{1,32}$'}
      additionalProperties: {type: string, maxLength: 128, pattern: '^[^\x00-\x1f\x7f]*$'}
    Metadata:
      type: object
      description: The caller's own values. They go to no rail or account system, and the other party does not see them.
      maxProperties: 20
      propertyNames: {pattern: '^[!-~]{1,40}$'}
      additionalProperties: {type: string, maxLength: 256, pattern: '^[^\x00]*$'}
    PartyRequest:
      type: object
      additionalProperties: false
      required: [type, id]
      properties:
        type: {$ref: '#/components/schemas/PartyType'}
        id: {type: string, minLength: 1, maxLength: 128}
        subId: {type: string, minLength: 1, maxLength: 128}
        institution: {type: string, pattern: '^[!-~]{1,64}$', description: 'A tenant, a rail or a DFSP.'}
        name: {$ref: '#/components/schemas/Text'}
        bankCode: {$ref: '#/components/schemas/Code'}
        attributes: {$ref: '#/components/schemas/Attributes'}
        address: {$ref: '#/components/schemas/Address'}
    Address:
      type: object
      additionalProperties: false
      description: A structured postal address, for a rail that needs one.
      required: [town, country]
      properties:
        street: {type: string, maxLength: 70}
        building: {type: string, maxLength: 16, description: The number of the house.}
        postCode: {type: string, maxLength: 16}
        town: {type: string, minLength: 1, maxLength: 35}
        region: {type: string, maxLength: 35}
        country: {type: string, pattern: '^[A-Z]{2}$', description: A code of ISO 3166-1.}
    PaymentRequest:
      type: object
      additionalProperties: false
      required: [from, to, amount, currency]
      properties:
        from: {$ref: '#/components/schemas/PartyRequest'}
        to: {$ref: '#/components/schemas/PartyRequest'}
        amount: {$ref: '#/components/schemas/Amount'}
        currency: {$ref: '#/components/schemas/Currency'}
        description: {$ref: '#/components/schemas/Text'}
        purpose: {$ref: '#/components/schemas/Code'}
        attributes: {$ref: '#/components/schemas/Attributes'}
        reference: {$ref: '#/components/schemas/Text'}
        metadata: {$ref: '#/components/schemas/Metadata'}
        confirm: {type: boolean, description: Stop at the quote until the payment is confirmed. Not with `executeAt`.}
        executeAt: {type: string, format: date-time, description: 'When to start, at most 31 days ahead. A past time means now.'}
        expiresAt: {type: string, format: date-time, description: When to give up a payment that has not been sent.}
      examples:
        - from: {type: MSISDN, id: '27710101999'}
          to: {type: MSISDN, id: '27713803912', institution: bluebank}
          amount: '10.50'
          currency: USD
    Empty: {type: object, additionalProperties: false}
    ConfirmRequest:
      type: object
      additionalProperties: false
      properties:
        quoteVersion: {type: integer, minimum: 0, maximum: 1000000, description: The quote that the payer saw. Any other is a 409.}
        otp: {type: string, pattern: '^[!-~]{1,32}$', description: The payer's one-time password.}
    RefundRequest:
      type: object
      additionalProperties: false
      description: Without `amount`, the whole payment is refunded. The currency is the payment's.
      properties:
        amount: {$ref: '#/components/schemas/Amount'}
        returnFees: {type: boolean, description: Also return the payment's fees.}
        description: {$ref: '#/components/schemas/Text'}
        reference: {$ref: '#/components/schemas/Text'}
        metadata: {$ref: '#/components/schemas/Metadata'}
    Party:
      type: object
      properties:
        type: {type: string}
        id: {type: string}
        subId: {type: string}
        institution: {type: string}
        name: {type: string}
        bankCode: {type: string}
        address: {$ref: '#/components/schemas/Address'}
        attributes: {$ref: '#/components/schemas/Strings'}
    Balance:
      type: object
      required: [account, currency, booked, held, available]
      properties:
        account: {type: string}
        currency: {type: string}
        booked: {type: string}
        held: {type: string, description: Reserved by open payments.}
        available: {type: string}
    Money:
      type: object
      required: [amount, currency]
      properties:
        amount: {type: string}
        currency: {type: string}
    Payment:
      type: object
      required: [id, kind, state, version, from, to, amount, currency, fees, legs, links]
      properties:
        id: {type: string}
        kind: {$ref: '#/components/schemas/Kind'}
        state: {$ref: '#/components/schemas/State'}
        version: {type: integer, description: 'Grows with every change, and may also grow without one.'}
        from: {$ref: '#/components/schemas/Party'}
        to: {$ref: '#/components/schemas/Party'}
        amount: {type: string}
        currency: {type: string}
        description: {type: string}
        purpose: {type: string}
        attributes: {$ref: '#/components/schemas/Strings'}
        reference: {type: string}
        metadata: {$ref: '#/components/schemas/Strings'}
        executeAt: {type: string, format: date-time}
        expiresAt: {type: string, format: date-time}
        nextAction: {$ref: '#/components/schemas/NextAction'}
        failure: {$ref: '#/components/schemas/Failure'}
        inSuspense: {type: boolean, description: Some of the payee's money is in a suspense account.}
        refunded: {$ref: '#/components/schemas/Money'}
        returned: {$ref: '#/components/schemas/Money'}
        fees: {type: array, items: {$ref: '#/components/schemas/Fee'}}
        legs: {type: array, items: {$ref: '#/components/schemas/Leg'}}
        returns: {type: array, items: {$ref: '#/components/schemas/PaymentReturn'}}
        links: {$ref: '#/components/schemas/Links'}
        createdBy: {type: string}
        createdAt: {type: string, format: date-time}
        completedAt: {type: string, format: date-time}
    NextAction:
      type: object
      description: What the payment needs from this caller.
      required: [type]
      properties:
        type: {type: string, enum: [confirm, redirect, otp]}
        quote: {$ref: '#/components/schemas/Quote'}
        url: {type: string, description: The page to send the payer to.}
        message: {type: string, description: The provider's text for the payer.}
        expiresAt: {type: string, format: date-time}
    Quote:
      type: object
      required: [version, total, payeeAmount]
      properties:
        version: {type: integer}
        payeeName: {type: string, description: The name that the lookup has found.}
        total: {$ref: '#/components/schemas/Money'}
        payeeAmount: {$ref: '#/components/schemas/Money'}
    Failure:
      type: object
      description: Why the payment is ABORTED or IN_DOUBT.
      required: [code, message]
      properties:
        code: {type: string, description: 'Such as INSUFFICIENT_FUNDS. Hooks and flows may add codes.'}
        message: {type: string}
        party: {type: string, enum: [from, to], description: The side that has rejected the payment.}
    Fee:
      type: object
      required: [bearer, amount, currency]
      properties:
        bearer: {type: string, enum: [PAYER, PAYEE]}
        amount: {type: string}
        currency: {type: string}
    Leg:
      type: object
      required: [id, side, role, amount, currency, tenant, state]
      properties:
        id: {type: string}
        side: {type: string, enum: [debit, credit]}
        role: {type: string, description: 'Such as payer, payee, fee, split, exchange, suspense or charge.'}
        amount: {type: string}
        currency: {type: string}
        tenant: {type: string}
        rail: {type: string}
        system: {type: string, description: Present if the account is at a further account system of the tenant.}
        account: {type: string, description: Present if the account is the caller's own.}
        state: {type: string, enum: [idle, open, held, done]}
        providerReference: {type: string}
    PaymentReturn:
      type: object
      required: [state]
      properties:
        state: {type: string, enum: [reported, booked, matched, open]}
        amount: {type: string}
        currency: {type: string}
        reason: {type: string}
        payment: {type: string, description: The payment that books the return.}
        providerReference: {type: string}
        providerCode: {type: string, description: 'The provider''s own code for the cause, such as AC04.'}
    Links:
      type: object
      properties:
        batch: {type: string}
        original: {type: string, description: 'The payment that a refund, a return, an assignment, a correction or a recovery refers to.'}
        startedBy: {type: string, description: 'The payment whose flow has started this one.'}
        started: {type: array, items: {type: string}, description: 'The payments that its flow has started, also those that have failed.'}
        transfer: {type: string, description: 'The id in the references at account systems and rails, if that is not `id`.'}
        providers: {$ref: '#/components/schemas/Strings'}
    PaymentList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Payment'}}
        next: {type: string}
    BatchRequest:
      type: object
      additionalProperties: false
      required: [payments]
      properties:
        payments: {type: array, minItems: 1, maxItems: 10000, items: {$ref: '#/components/schemas/BatchPayment'}}
        purpose: {$ref: '#/components/schemas/Code'}
        metadata: {$ref: '#/components/schemas/Metadata'}
        executeAt: {type: string, format: date-time, description: 'When to start, at most 31 days ahead. A past time means now.'}
      examples:
        - payments:
            - {from: {type: MSISDN, id: '27710101999'}, to: {type: MSISDN, id: '27713803912'}, amount: '10.50', currency: USD}
    BatchParty:
      type: object
      additionalProperties: false
      description: Only a payee on a rail may have a `bankCode`, and only a payee an `address`.
      required: [type, id]
      properties:
        type: {$ref: '#/components/schemas/PartyType'}
        id: {type: string, minLength: 1, maxLength: 128}
        institution: {type: string, pattern: '^[!-~]{1,64}$', description: 'A tenant, a rail or a DFSP.'}
        name: {$ref: '#/components/schemas/Text'}
        bankCode: {$ref: '#/components/schemas/Code'}
        address: {$ref: '#/components/schemas/Address'}
    BatchPayment:
      type: object
      additionalProperties: false
      description: A transfer or a payout. Its `reference` is unique in the batch, and its `description` has at most 256 bytes.
      required: [from, to, amount, currency]
      properties:
        from: {$ref: '#/components/schemas/BatchParty'}
        to: {$ref: '#/components/schemas/BatchParty'}
        amount: {$ref: '#/components/schemas/Amount'}
        currency: {$ref: '#/components/schemas/Currency'}
        description: {$ref: '#/components/schemas/Text'}
        reference: {type: string, pattern: '^[ -~]{1,128}$'}
    Batch:
      type: object
      required: [id, state, counts, totals, createdAt]
      properties:
        id: {type: string}
        state: {$ref: '#/components/schemas/BatchState'}
        purpose: {type: string}
        metadata: {$ref: '#/components/schemas/Metadata'}
        retryOf: {type: string, description: The batch in which the rows have failed.}
        counts: {$ref: '#/components/schemas/BatchCounts'}
        totals: {type: array, items: {$ref: '#/components/schemas/BatchTotal'}}
        duplicateOf: {type: string, description: A recent batch with some of the same payments.}
        warnings: {type: array, items: {type: string}, description: Only in the response that creates the batch.}
        executeAt: {type: string, format: date-time}
        createdAt: {type: string, format: date-time}
    BatchState: {type: string, enum: [SCHEDULED, HELD, IN_PROGRESS, COMPLETED, CANCELLED]}
    BatchList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Batch'}}
        next: {type: string}
    BatchEventData:
      type: object
      description: Read the batch for its state and counts.
      required: [id, createdAt]
      properties:
        id: {type: string}
        purpose: {type: string}
        metadata: {$ref: '#/components/schemas/Metadata'}
        retryOf: {type: string}
        duplicateOf: {type: string, description: Only in `batch.held` and `batch.rejected`.}
        createdAt: {type: string, format: date-time}
    BatchCounts:
      type: object
      required: [total, committed, aborted, inDoubt, pending, cancelled, skipped]
      properties:
        total: {type: integer}
        committed: {type: integer}
        aborted: {type: integer}
        inDoubt: {type: integer}
        pending: {type: integer}
        cancelled: {type: integer}
        skipped: {type: integer, description: Duplicates that an approver has left out.}
        returned: {type: integer, description: 'Those of the committed rows that have come back, in whole or part.'}
        refunded: {type: integer, description: 'Those of the committed rows that were refunded, in whole or part.'}
        blocked: {type: integer, description: 'Those of the pending rows that cannot start, because 1,000 earlier ones wait.'}
        notStopped: {type: integer, description: The rows of a cancelled batch that are paid or may still be.}
    BatchTotal:
      type: object
      required: [currency, total, committed, aborted]
      properties:
        currency: {type: string}
        total: {type: string}
        committed: {type: string}
        aborted: {type: string}
        returned: {type: string, description: The part of committed that has come back.}
        refunded: {type: string, description: The part of committed that was refunded.}
    EventType:
      type: string
      enum: [payment.received, payment.reserved, payment.committed, payment.aborted, payment.in_doubt, payment.updated,
        batch.held, batch.rejected, batch.accepted, batch.completed, batch.cancel_requested]
    Event:
      type: object
      required: [id, type, timestamp, data]
      properties:
        id: {type: string}
        type: {$ref: '#/components/schemas/EventType'}
        timestamp: {type: string, format: date-time}
        data: {anyOf: [{$ref: '#/components/schemas/Payment'}, {$ref: '#/components/schemas/BatchEventData'}]}
    EventList:
      type: object
      required: [items, next, hasMore]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Event'}}
        next: {type: string, description: Always present. Store it together with the effects of the items.}
        hasMore: {type: boolean, description: 'If true, continue at once, even after an empty page.'}
    WebhookRequest:
      type: object
      additionalProperties: false
      required: [url]
      properties:
        url: {type: string, pattern: '^https?://[!#-;=?-~]+$', maxLength: 512}
        types:
          type: array
          description: The default is all events of payments.
          minItems: 1
          uniqueItems: true
          items: {$ref: '#/components/schemas/EventType'}
        stopOnGone: {type: boolean, description: A response with the status 410 disables the webhook.}
    RotationRequest:
      type: object
      additionalProperties: false
      properties:
        overlapSeconds: {type: integer, minimum: 0, maximum: 604800, default: 86400, description: How long the old secret signs too.}
    Webhook:
      type: object
      required: [id, url]
      properties:
        id: {type: string}
        url: {type: string}
        types: {type: array, items: {$ref: '#/components/schemas/EventType'}}
        owner: {type: string, description: The key whose accounts limit the webhook.}
        stopOnGone: {type: boolean}
        disabled: {type: boolean, description: An operator or a 410 has ended its deliveries for good.}
        secret: {type: string}
        problem: {type: string, description: Why the node that responds sends nothing to this webhook.}
    WebhookList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Webhook'}}
    DeliveryState: {type: string, enum: [pending, succeeded, failed]}
    Delivery:
      type: object
      required: [id, event, state, attempts]
      properties:
        id: {type: string, description: That of the event.}
        event: {$ref: '#/components/schemas/Event'}
        state: {$ref: '#/components/schemas/DeliveryState'}
        attempts: {type: array, description: The last ten., items: {$ref: '#/components/schemas/DeliveryAttempt'}}
        nextAttemptAt: {type: string, format: date-time}
    DeliveryAttempt:
      type: object
      required: [at]
      properties:
        at: {type: string, format: date-time}
        status: {type: integer, description: The receiver's HTTP status.}
        error: {type: string}
    DeliveryList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Delivery'}}
        next: {type: string}
