openapi: 3.1.0
info:
  title: payhub payments
  version: '1'
  description: |
    One request makes a transfer, a payout, a collection or a request to pay, and returns one payment object.
    An unknown field or query parameter is a 400. Responses may gain fields.
    After a 429, a 5xx or no response, repeat the same request with the same `Idempotency-Key`.
    Every response has the header `X-Request-Id`. Quote it when you report a problem to the hub's operators.

    ## Examples

    The examples work against `payhub dev`, which needs no credential. Its tenant greenbank has the customer `27710101999` with
    1,000 USD, and the account `green-shop`. Its tenant bluebank has the customer `27713803912`.
    `payhub dev --keys` prints a key for greenbank's two accounts, and requires `Authorization: Bearer KEY`, as a real hub does.

    ## Test numbers

    In `payhub dev`, greenbank has the simulated rail `simrail`. The last digits of the party's number there select the outcome of a
    payout or a collection.

    | Number | Ending | Kind | Outcome | Lasting states |
    |---|---|---|---|---|
    | `254708374149` | any other | both | It is paid at once. | COMMITTED |
    | `254700000001` | 0001 | both | The party is not found: `PARTY_NOT_FOUND`. | ABORTED |
    | `254700000002` | 0002 | both | The rail rejects it: `LIMIT_EXCEEDED`. | ABORTED |
    | `254700000003` | 0003 | both | It is pending for 5 seconds. | RESERVED, COMMITTED |
    | `254700990004` | 990004 | both | Slow: it is pending for a minute, in which a payout can be cancelled. | RESERVED, COMMITTED |
    | `254700990005` | 990005 | both | In doubt: the rail never responds, so an operator must decide. | RESERVED, IN_DOUBT |
    | `254700990006` | 990006 | both | Late: the rail responds only after a minute, and has paid. | RESERVED, IN_DOUBT, COMMITTED |
    | `254700990007` | 990007 | both | Returned: after 5 seconds it is paid, and a `return` brings it all back. | RESERVED, COMMITTED |
    | `254700990008` | 990008 | collection | The payer declines the prompt after 5 seconds: `PAYER_REJECTED`. | RECEIVED, ABORTED |
    | `254700990009` | 990009 | collection | The prompt gets no response for a minute: `TIMEOUT`. | RECEIVED, ABORTED |
    | `254700990010` | 990010 | collection | The wallet is empty: `INSUFFICIENT_FUNDS`. | ABORTED |
    | `254700990011` | 990011 | collection | It needs the one-time password 123456 within a minute, or gets `TIMEOUT`. | RECEIVED, ABORTED |

    The states in a row for both kinds are those of a payout. A collection is RECEIVED where a payout is RESERVED.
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
        With `kind: collection`, the tenant's routes choose the rail.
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
            examples:
              transfer:
                summary: Transfer to another tenant
                value:
                  from: {type: MSISDN, id: '27710101999'}
                  to: {type: MSISDN, id: '27713803912', institution: bluebank}
                  amount: '10.50'
                  currency: USD
                  description: Rent for May
                  reference: invoice-17
              payout:
                summary: Payout on a rail
                value:
                  from: {type: MSISDN, id: '27710101999'}
                  to: {type: MSISDN, id: '254708374149', institution: simrail}
                  amount: '20.00'
                  currency: USD
              collection:
                summary: Collection on a rail
                value:
                  from: {type: MSISDN, id: '254708374149', institution: simrail}
                  to: {type: ACCOUNT_ID, id: green-shop}
                  amount: '25.00'
                  currency: USD
                  metadata: {order: '17'}
              request:
                summary: Request to pay
                value:
                  from: {type: MSISDN, id: '27713803912', institution: bluebank}
                  to: {type: ACCOUNT_ID, id: green-shop}
                  amount: '5.00'
                  currency: USD
              quote:
                summary: Payout that waits for confirmation
                value:
                  from: {type: MSISDN, id: '27710101999'}
                  to: {type: MSISDN, id: '254708374149', institution: simrail}
                  amount: '7.00'
                  currency: USD
                  confirm: true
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
        - {name: account, in: query, description: 'One of your accounts, as in `legs`.', schema: {$ref: '#/components/schemas/Line'}}
        - {name: party, in: query, description: 'The `id` of the payer or the payee.', schema: {$ref: '#/components/schemas/Line'}}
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
            examples:
              payout:
                summary: Payout on a rail
                value:
                  from: {type: MSISDN, id: '27710101999'}
                  to: {type: MSISDN, id: '254708374149', institution: simrail}
                  amount: '20.00'
                  currency: USD
      responses:
        '200':
          description: The way that the payment would take now.
          content:
            application/json:
              schema:
                type: object
                required: [kind]
                properties:
                  kind: {type: string, enum: [transfer, payout, collection, request], description: The kind of the payment.}
                  rail: {type: string, description: The first rail that the payment would try.}
                  institution: {type: string, description: "The other party's institution, if the payment takes no rail."}
        default: {$ref: '#/components/responses/Problem'}
  /v1/payments/{id}:
    get:
      operationId: getPayment
      tags: [payments]
      summary: Read a payment
      description: |
        Returns the payment as it is now. With `Prefer`, the request waits for the payment's end.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/PaymentID'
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
        Accepts a quote or a request to pay, or passes on the payer's one-time password. It also responds to a question of the payment's
        flow. Only the first response to a question counts, and one that comes after the flow has gone on is a 409.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/PaymentID'
        - $ref: '#/components/parameters/Prefer'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ConfirmRequest'}
            examples:
              quote:
                summary: Accept the quote of the example "Payout that waits for confirmation"
                value: {quoteVersion: 0}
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
        For a failed collection, it stops the repeats.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/PaymentID'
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
        - $ref: '#/components/parameters/PaymentID'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/Prefer'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RefundRequest'}
            examples:
              whole:
                summary: Refund all of the example "Collection on a rail"
                value: {description: The goods came back}
      responses:
        '201': {$ref: '#/components/responses/Payment'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/processes/{process}/instances:
    post:
      operationId: startProcess
      tags: [payments]
      summary: Start a granted process
      description: |
        Starts the latest version of a process that the tenant has granted payments, once for each key.
        If its grants name `holder` or `counterparty`, that opens an agreement. A key that is limited to accounts can open one for its own
        account, if every grant of the process pays from the holder. Otherwise it gets 403.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - {name: process, in: path, required: true, description: The id of the process., schema: {type: string, minLength: 1}, example: bonus}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ProcessRequest'}
            examples:
              bonus:
                summary: Start a process of your own, which needs a grant
                value: {variables: {amount: 25}}
      responses:
        '201':
          description: The instance that this key has started, now or before.
          content:
            application/json:
              schema:
                type: object
                required: [id, process, version]
                properties:
                  id: {type: string, description: The key of the process instance.}
                  process: {type: string, description: The id of the process.}
                  version: {type: integer, description: The version that it runs.}
                  agreement: {type: string, description: 'The id of the agreement, if the instance is one.'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/agreements:
    get:
      operationId: listAgreements
      tags: [payments]
      summary: List agreements
      description: |
        The newest comes first, and a list may be a moment behind. A key with limited accounts sees the agreements that those hold.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - {name: account, in: query, description: Only the agreements whose holder has the account with this id., schema: {type: string}}
        - {name: after, in: query, description: The `next` of the previous page., schema: {$ref: '#/components/schemas/Cursor'}}
        - {name: limit, in: query, description: The size of a page., schema: {type: integer, minimum: 1, maximum: 200, default: 50}}
      responses:
        '200':
          description: A page of agreements.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AgreementList'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/agreements/{id}/cancel:
    post:
      operationId: cancelAgreement
      tags: [payments]
      summary: Cancel an agreement
      description: |
        Stops its later payments. Those that have started continue. A COMPLETED agreement is a 409.
        A key with limited accounts can cancel only what it has opened.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - {name: id, in: path, required: true, description: The `id` of an agreement., schema: {type: string, minLength: 1}}
      responses:
        '200':
          description: The cancelled agreement.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Agreement'}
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
        - $ref: '#/components/parameters/PartyType'
        - name: id
          in: path
          required: true
          description: The party's identifier.
          schema: {type: string, minLength: 1}
          example: '27713803912'
        - {name: subId, in: query, description: The party's `subId`., schema: {$ref: '#/components/schemas/Line'}}
        - {name: institution, in: query, description: A tenant or a rail., schema: {$ref: '#/components/schemas/Line'}}
        - {name: currency, in: query, description: The currency of the party's account., schema: {$ref: '#/components/schemas/Currency'}}
        - {name: bankCode, in: query, description: The party's bank on a rail., schema: {$ref: '#/components/schemas/Line'}}
      responses:
        '200':
          description: The party.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Party'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/registrations:
    post:
      operationId: createRegistration
      tags: [parties]
      summary: Register or remove parties
      description: |
        Verifies each identifier with the account system, and registers it with the tenant's Mojaloop scheme. Run one request at a time
        for each party. A key that is limited to accounts gets 403.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/Prefer'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RegistrationRequest'}
            examples:
              phone:
                summary: A customer's phone number
                value: {parties: [{type: MSISDN, id: '27710101999', account: green-1}]}
      responses:
        '201': {$ref: '#/components/responses/Registration'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/registrations/{id}:
    get:
      operationId: getRegistration
      tags: [parties]
      summary: Read a registration
      description: |
        Returns the state of each party. With `Prefer`, the request waits for the end.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/RegistrationID'
        - $ref: '#/components/parameters/Prefer'
      responses:
        '200': {$ref: '#/components/responses/Registration'}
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
        - $ref: '#/components/parameters/PartyType'
        - name: id
          in: path
          required: true
          description: The identifier of the account or its holder.
          schema: {type: string, minLength: 1}
          example: '27710101999'
        - {name: subId, in: query, description: The party's `subId`., schema: {$ref: '#/components/schemas/Line'}}
      responses:
        '200':
          description: The balance as the account system has it now.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Balance'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/accounts/{type}/{id}/statement:
    get:
      operationId: getStatement
      tags: [parties]
      summary: Read an account's statement
      description: |
        Lists what the hub's payments have debited and credited, with the newest payment first. It lacks what the account system has
        posted by itself. The key must list the account under this identifier.
        A page may be short or empty. Continue until there is no `next`.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/PartyType'
        - name: id
          in: path
          required: true
          description: The identifier of the account or its holder.
          schema: {type: string, minLength: 1}
          example: '27710101999'
        - {name: subId, in: query, description: The party's `subId`., schema: {$ref: '#/components/schemas/Line'}}
        - {name: createdFrom, in: query, description: Created at this time or later., schema: {type: string, format: date-time}}
        - {name: createdBefore, in: query, description: Created before this time., schema: {type: string, format: date-time}}
        - {name: after, in: query, description: The `next` of the previous page., schema: {$ref: '#/components/schemas/Cursor'}}
        - {name: limit, in: query, description: The payments of a page., schema: {type: integer, minimum: 1, maximum: 200, default: 50}}
      responses:
        '200':
          description: One page.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Statement'}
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
            examples:
              wages:
                summary: Two wages, of which the second is pending for a minute
                value:
                  payments:
                    - from: {type: MSISDN, id: '27710101999'}
                      to: {type: MSISDN, id: '27713803912', institution: bluebank}
                      amount: '30.00'
                      currency: USD
                      reference: may-1
                    - from: {type: MSISDN, id: '27710101999'}
                      to: {type: MSISDN, id: '254700990004', institution: simrail}
                      amount: '40.00'
                      currency: USD
                      reference: may-2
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
  /v1/batches/upload:
    post:
      operationId: uploadBatch
      tags: [batches]
      summary: Create a batch from a file
      description: |
        The body is a CSV file or an xlsx workbook of at most 8 MiB. One invalid row rejects the whole file, and the error names its
        line and column. `Content-Type` may also be `text/csv` or that of a workbook.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/IdempotencyKey'
        - {name: fileName, in: query, description: The name that operators see., schema: {$ref: '#/components/schemas/Text'}}
        - {name: purpose, in: query, description: A code for the purpose of all rows., schema: {$ref: '#/components/schemas/Code'}}
        - {name: executeAt, in: query, description: 'When to start, at most 31 days ahead.', schema: {type: string, format: date-time}}
        - name: institution
          in: query
          description: The tenant, rail or DFSP of each payee whose row names none.
          schema: {$ref: '#/components/schemas/Institution'}
        - name: program
          in: query
          description: A programme of the tenant's directory. Its account pays the rows without a payer.
          schema: {$ref: '#/components/schemas/Label'}
        - name: registeringInstitution
          in: query
          description: The institution that has registered the beneficiaries. The directory's adapter gets it.
          schema: {$ref: '#/components/schemas/Label'}
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema: {type: string, format: binary}
            examples:
              wages:
                summary: Two wages, of which the second has an unknown payee
                value: |
                  request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,payee_dfsp_id,amount,currency
                  june-1,MSISDN,27710101999,MSISDN,27713803912,bluebank,11.00,USD
                  june-2,MSISDN,27710101999,MSISDN,254700000001,simrail,12.00,USD
      responses:
        '201': {$ref: '#/components/responses/Batch'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/batches/{id}:
    get:
      operationId: getBatch
      tags: [batches]
      summary: Read a batch
      description: |
        Returns the batch's state, counts and totals. `GET /v1/payments?batch=ID` lists its payments.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/BatchID'
      responses:
        '200': {$ref: '#/components/responses/Batch'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/batches/{id}/result.csv:
    get:
      operationId: getBatchResult
      tags: [batches]
      summary: Download a batch's result
      description: |
        Returns one line for each row, with the columns `row`, `request_id`, `payer_identifier_type`, `payer_identifier`,
        `payee_identifier_type`, `payee_identifier`, `payee_dfsp_id`, `amount`, `currency`, `note`, `status`, `error_code`, `reason`,
        `transaction_id`, `completed_at`, `returned_amount`, `refunded_amount`, `payee_name` and `payee_holder`.
        The file may gain columns.

        `status` is the state of the row's payment, `NOT_STARTED`, or `SKIPPED` for a duplicate that was left out. `transaction_id` is
        the payment's `id`. A value that a spreadsheet would take for a formula, such as `+254708374149`, has a leading apostrophe.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/BatchID'
      responses:
        '200':
          description: The rows as they are now, also before the batch has ended.
          content:
            text/csv:
              schema: {type: string}
        default: {$ref: '#/components/responses/Problem'}
  /v1/batches/{id}/retry:
    post:
      operationId: retryBatch
      tags: [batches]
      summary: Retry failed rows
      description: |
        Pays failed or returned rows again, as a new batch. A row is retried once, so if it fails again, retry the new batch.
        A row that has not failed, or that only an operator may retry, is a 409.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/BatchID'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RetryRequest'}
            examples:
              corrected:
                summary: Correct the unknown payee in the example of a file
                value: {rows: [{row: 2, to: {id: '254708374149'}}]}
      responses:
        '201': {$ref: '#/components/responses/Batch'}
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
        - $ref: '#/components/parameters/BatchID'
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
        - name: limit
          in: query
          description: The size of a page. A refund's outcome and its original's update always share a page, even with a limit of 1.
          schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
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
            examples:
              local:
                summary: Final states, to a server on this machine
                value: {url: 'http://127.0.0.1:9000/payhub', types: [payment.committed, payment.aborted]}
      responses:
        '201':
          description: The webhook with its secret.
          links:
            listDeliveries: {operationId: listDeliveries, parameters: {id: '$response.body#/id'}}
            rotateWebhookSecret: {operationId: rotateWebhookSecret, parameters: {id: '$response.body#/id'}}
            changeWebhook: {operationId: changeWebhook, parameters: {id: '$response.body#/id'}}
            deleteWebhook: {operationId: deleteWebhook, parameters: {id: '$response.body#/id'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Webhook'}
        default: {$ref: '#/components/responses/Problem'}
    get:
      operationId: listWebhooks
      tags: [webhooks]
      summary: List webhooks
      description: |
        Returns the caller's webhooks. If events do not arrive, read a webhook's `problem`.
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
    put:
      operationId: changeWebhook
      tags: [webhooks]
      summary: Change a webhook
      description: |
        Replaces all settings, so an absent field gets its default. Only the caller that has created the webhook can change it.
        The secret stays, and waiting deliveries go to the new URL.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/WebhookID'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/WebhookRequest'}
            examples:
              moved:
                summary: All events of payments, to another path
                value: {url: 'http://127.0.0.1:9000/events'}
      responses:
        '200':
          description: The webhook without its secret.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Webhook'}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteWebhook
      tags: [webhooks]
      summary: Delete a webhook
      description: |
        Ends the webhook's deliveries. The events stay in the feed.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/WebhookID'
      responses:
        '204':
          description: It is deleted.
        default: {$ref: '#/components/responses/Problem'}
  /v1/webhooks/{id}/rotate:
    post:
      operationId: rotateWebhookSecret
      tags: [webhooks]
      summary: Replace a webhook's secret
      description: |
        Returns a new secret. Deliveries are signed with both secrets during the overlap, so the receiver can change over.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/WebhookID'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RotationRequest'}
            examples:
              hour:
                summary: Keep the old secret for an hour
                value: {overlapSeconds: 3600}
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
      description: |
        Returns the deliveries of the last seven days, each with its event and its attempts.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/WebhookID'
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
      description: |
        Queues one more delivery of an event in the webhook's log. The event keeps its id.
      parameters:
        - $ref: '#/components/parameters/Tenant'
        - $ref: '#/components/parameters/WebhookID'
        - {name: event, in: path, required: true, description: The `id` of a delivery in the log., schema: {type: string, minLength: 1}}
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
      description: Choose a new key for each new request, also for each example. The same key with another request is a 409.
      schema: {type: string, pattern: '^[!-~]{1,128}$'}
      example: example-1
    Prefer:
      name: Prefer
      in: header
      description: '`wait=N` delays the response for up to N seconds, at most 8, until the payment is final or has a `nextAction`.'
      schema: {type: string}
      example: wait=5
    PaymentID: {name: id, in: path, required: true, description: The `id` of a payment., schema: {type: string, minLength: 1}}
    BatchID: {name: id, in: path, required: true, description: The `id` of a batch., schema: {type: string, minLength: 1}}
    WebhookID: {name: id, in: path, required: true, description: The `id` of a webhook., schema: {type: string, minLength: 1}}
    RegistrationID: {name: id, in: path, required: true, description: The `id` of a registration., schema: {type: string, minLength: 1}}
    PartyType:
      name: type
      in: path
      required: true
      description: The type of the identifier.
      schema: {$ref: '#/components/schemas/PartyType'}
      example: MSISDN
  headers:
    RequestID:
      description: >-
        Identifies this request in the hub's log. A 429, and a GET that does not get a 5xx, are logged only at the level `debug`.
        The audit stream has the id only if the request has an access record, as a cancellation, a download, a 401 or a 403 does.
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
        getBatchResult: {operationId: getBatchResult, parameters: {id: '$response.body#/id'}}
        retryBatch: {operationId: retryBatch, parameters: {id: '$response.body#/id'}}
        cancelBatch: {operationId: cancelBatch, parameters: {id: '$response.body#/id'}}
      headers:
        X-Request-Id: {$ref: '#/components/headers/RequestID'}
        Idempotent-Replayed: {$ref: '#/components/headers/Replayed'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Batch'}
    Registration:
      description: The registration.
      links:
        getRegistration: {operationId: getRegistration, parameters: {id: '$response.body#/id'}}
      headers:
        X-Request-Id: {$ref: '#/components/headers/RequestID'}
        Idempotent-Replayed: {$ref: '#/components/headers/Replayed'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Registration'}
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
        type: {type: string, description: Always `about:blank`. Use `code`.}
        title: {type: string, description: The text of the HTTP status.}
        status: {type: integer, description: The HTTP status.}
        code:
          description: The cause, for programs.
          type: string
          enum: [invalid_request, invalid_signature, unauthorized, forbidden, not_found, method_not_allowed, idempotency_key_reused,
            invalid_state, not_refundable, cursor_expired, too_large, unsupported_media_type, not_supported, too_many_requests,
            internal_error, service_unavailable]
        detail: {type: string, description: 'The cause, for people. The text may change.'}
        errors: {type: array, items: {$ref: '#/components/schemas/FieldError'}, description: The invalid fields of the request.}
    FieldError:
      type: object
      required: [field, detail]
      properties:
        field: {type: string, description: 'A header, a query parameter, or a path such as `to.id`.'}
        detail: {type: string, description: What is wrong with the field.}
    Amount:
      type: string
      x-decimal: true
      description: A decimal number above zero, with no more decimal places than its currency has.
      pattern: '^([1-9][0-9]{0,17}(\.[0-9]{1,4})?|0\.0{0,3}[1-9][0-9]{0,3})$'
    Currency: {type: string, description: A code of ISO 4217., pattern: '^[A-Z]{3}$'}
    State:
      type: string
      enum: [RECEIVED, RESERVED, COMMITTED, ABORTED, IN_DOUBT]
      description: >-
        RECEIVED: durably stored. RESERVED: money is held or has partly moved. COMMITTED: paid. ABORTED: not paid, and nothing is held.
        IN_DOUBT: the outcome is unknown or needs an operator, so do not pay again. COMMITTED and ABORTED are final.
    Kind:
      type: string
      enum: [transfer, payout, collection, incoming, request, refund, return, assignment, correction, recovery]
      description: >-
        A `transfer` pays a tenant's customer, and a `payout` a party on a rail or at a DFSP. A `collection` takes money from a party on
        a rail, and an `incoming` payment arrives without an order. A `request` is a request to pay. A `refund` is ordered by the
        payee's side, and a `return` is reported by a rail. An `assignment` moves money out of suspense, a `correction` repairs a wrong
        posting, and a `recovery` settles a receivable.
    PartyType:
      type: string
      enum: [MSISDN, EMAIL, PERSONAL_ID, BUSINESS, DEVICE, ACCOUNT_ID, IBAN, ALIAS]
      description: The type of the identifier. MSISDN is a phone number.
    Text: {type: string, maxLength: 140, pattern: "^[^\\x00-\\x1f\\x7f-\\x9f\uFFFD]*$"}
    Line: {type: string, pattern: '^[^\x00-\x1f\x7f-\x9f]*$'}
    Cursor: {type: string, pattern: '^[!-~]*$'}
    Code: {type: string, pattern: '^[!-~]{1,35}$'}
    Institution: {type: string, pattern: '^[!-~]{1,64}$'}
    Label: {type: string, pattern: '^[ -~]{1,128}$'}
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
        id: {type: string, minLength: 1, maxLength: 128, description: 'The identifier, such as a phone number or an account number.'}
        subId: {type: string, minLength: 1, maxLength: 128, description: Selects one of several accounts under the identifier.}
        institution: {type: string, pattern: '^[!-~]{1,64}$', description: 'A tenant, a rail or a DFSP.'}
        name:
          $ref: '#/components/schemas/Text'
          description: The party's name. For a tenant's customer, the account system's name counts.
        bankCode: {$ref: '#/components/schemas/Code', description: 'The party''s bank on a rail, from the rail''s list of codes.'}
        attributes: {$ref: '#/components/schemas/Attributes'}
        address: {$ref: '#/components/schemas/Address'}
    Address:
      type: object
      additionalProperties: false
      description: A structured postal address, for a rail that needs one.
      required: [town, country]
      properties:
        street: {type: string, maxLength: 70, description: 'The street, without the number.'}
        building: {type: string, maxLength: 16, description: The number of the house.}
        postCode: {type: string, maxLength: 16, description: The postal code.}
        town: {type: string, minLength: 1, maxLength: 35, description: The town or city.}
        region: {type: string, maxLength: 35, description: 'The state, province or county.'}
        country: {type: string, pattern: '^[A-Z]{2}$', description: A code of ISO 3166-1.}
    PaymentRequest:
      type: object
      additionalProperties: false
      required: [to, amount, currency]
      properties:
        from: {$ref: '#/components/schemas/PartyRequest', description: The payer. Required unless the account of `program` pays.}
        to: {$ref: '#/components/schemas/PartyRequest', description: The payee.}
        amount: {$ref: '#/components/schemas/Amount'}
        currency: {$ref: '#/components/schemas/Currency'}
        description: {$ref: '#/components/schemas/Text', description: 'A text for the parties. Rails, hooks and account systems get it.'}
        purpose: {$ref: '#/components/schemas/Code', description: 'A code for the purpose, such as SALA. Rails and hooks get it.'}
        attributes: {$ref: '#/components/schemas/Attributes'}
        reference:
          $ref: '#/components/schemas/Text'
          description: The caller's own reference, by which it can list payments. It need not be unique.
        metadata: {$ref: '#/components/schemas/Metadata'}
        kind:
          type: string
          enum: [collection]
          description: Collect from the payer on a rail. Without `from.institution`, the tenant's routes choose that rail.
        program:
          $ref: '#/components/schemas/Label'
          description: A programme of the tenant's directory, for a transfer or a payout. Its account pays if there is no `from`.
        registeringInstitution:
          $ref: '#/components/schemas/Label'
          description: The institution that has registered the beneficiary. The directory's adapter gets it.
        confirm: {type: boolean, description: Stop at the quote until the payment is confirmed. Not with `executeAt`.}
        executeAt: {type: string, format: date-time, description: 'When to start, at most 31 days ahead. A past time means now.'}
        expiresAt: {type: string, format: date-time, description: When to give up a payment that has not been sent.}
        payerCurrency:
          $ref: '#/components/schemas/Currency'
          description: Over Mojaloop, the currency of the payer's account. If it is not `currency`, the payment stops at its quote.
        amountType:
          type: string
          enum: [SEND, RECEIVE]
          description: Over Mojaloop, `RECEIVE` gives the payee the whole amount, and the payer bears the fees of the payee's DFSP.
        authenticationType:
          type: string
          enum: [OTP]
          description: The payer of a request to pay over Mojaloop consents with a one-time password at the payee's device.
    RegistrationRequest:
      type: object
      additionalProperties: false
      required: [parties]
      properties:
        parties:
          type: array
          minItems: 1
          maxItems: 100
          items: {$ref: '#/components/schemas/PartyAccount'}
          description: The identifiers of the tenant's customers.
        remove: {type: boolean, description: Remove one party from the scheme's directory.}
    PartyAccount:
      type: object
      additionalProperties: false
      required: [type, id]
      properties:
        type: {$ref: '#/components/schemas/PartyType'}
        id: {type: string, minLength: 1, maxLength: 128, description: 'The identifier, such as a phone number.'}
        account: {type: string, minLength: 1, maxLength: 128, description: 'The account that it leads to. Required, except for a removal.'}
    RegistrationState:
      type: string
      enum: [RECEIVED, DONE, REJECTED, UNKNOWN]
      description: All but RECEIVED are final. After UNKNOWN, repeat the request with a new key.
    Registration:
      type: object
      required: [id, state, parties]
      properties:
        id: {type: string, description: The hub's id for the registration.}
        state: {$ref: '#/components/schemas/RegistrationState'}
        parties: {type: array, items: {$ref: '#/components/schemas/RegisteredParty'}, description: In the order of the request.}
    RegisteredParty:
      type: object
      required: [type, id, state]
      properties:
        type: {type: string, description: 'The type of the identifier, such as MSISDN.'}
        id: {type: string, description: The identifier.}
        state: {$ref: '#/components/schemas/RegistrationState'}
        failure: {$ref: '#/components/schemas/Failure', description: Why the state is REJECTED or UNKNOWN.}
    Empty: {type: object, additionalProperties: false}
    ConfirmRequest:
      type: object
      additionalProperties: false
      properties:
        quoteVersion: {type: integer, minimum: 0, maximum: 1000000, description: The quote that the payer saw. Any other is a 409.}
        otp: {type: string, pattern: '^[!-~]{1,32}$', description: The payer's one-time password.}
        resend: {type: boolean, description: 'For a request to pay over Mojaloop, have the one-time password sent to the payer again.'}
        actionId: {type: string, maxLength: 64, description: The `id` of the `nextAction`. Required if that has one.}
    ProcessRequest:
      type: object
      additionalProperties: false
      description: What a granted process starts with.
      properties:
        variables: {type: object, additionalProperties: true, description: The variables of the new instance.}
        holder: {$ref: '#/components/schemas/PartyRequest', description: The tenant's customer who holds the agreement. Its account is found once.}
        counterparty: {$ref: '#/components/schemas/PartyRequest', description: The party that the agreement pays. It is routed for each payment.}
    Agreement:
      type: object
      description: A process that pays for one customer, such as a standing order or a loan.
      required: [id, process, holder, account, state]
      properties:
        id: {type: string, description: The id of the agreement.}
        process: {type: string, description: The id of its process.}
        holder: {$ref: '#/components/schemas/Party', description: The customer who holds it.}
        account: {type: string, description: The id of the holder's account. It never changes.}
        counterparty: {$ref: '#/components/schemas/Party', description: The party that it pays.}
        state: {$ref: '#/components/schemas/AgreementState'}
    AgreementState:
      type: string
      description: Only an ACTIVE agreement starts payments.
      enum: [ACTIVE, COMPLETED, CANCELLED]
    AgreementList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Agreement'}, description: 'The agreements, with the newest first.'}
        next: {type: string, description: Pass it as `after` to get the next page. The last page has none.}
    RefundRequest:
      type: object
      additionalProperties: false
      description: Without `amount`, the whole payment is refunded. The currency is the payment's.
      properties:
        amount: {$ref: '#/components/schemas/Amount'}
        returnFees: {type: boolean, description: Also return the payment's fees.}
        description: {$ref: '#/components/schemas/Text', description: A text for the parties.}
        reference: {$ref: '#/components/schemas/Text', description: The caller's own reference for the refund.}
        metadata: {$ref: '#/components/schemas/Metadata'}
    Party:
      type: object
      properties:
        type: {type: string, description: 'The type of the identifier, such as MSISDN.'}
        id: {type: string, description: 'The identifier, such as a phone number or an account number.'}
        subId: {type: string, description: Selects one of several accounts under the identifier.}
        institution: {type: string, description: 'The party''s tenant, rail or DFSP.'}
        name: {type: string, description: 'The party''s name. On a rail, it is the one in the request, if that had any.'}
        holder: {type: string, description: 'The name that the party''s rail has reported. If it is not `name`, the number may be wrong.'}
        bankCode: {type: string, description: The party's bank on a rail.}
        address: {$ref: '#/components/schemas/Address'}
        attributes: {$ref: '#/components/schemas/Strings', description: 'Values that a rail, a hook or an account system defines.'}
    Balance:
      type: object
      required: [account, currency, booked, held, available]
      properties:
        account: {type: string, description: The id of the account in its account system.}
        currency: {type: string, description: A code of ISO 4217.}
        booked: {type: string, x-decimal: true, description: The sum of the account's postings.}
        held: {type: string, x-decimal: true, description: Reserved by open payments.}
        available: {type: string, x-decimal: true, description: What the holder can spend now.}
    Statement:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/StatementEntry'}, description: 'The entries, with the newest first.'}
        next: {type: string, description: Pass it as `after` to get the next page. The last page has none.}
    StatementEntry:
      type: object
      required: [payment, kind, side, role, amount, currency, counterparty]
      properties:
        payment: {type: string, description: The id of the payment.}
        kind: {$ref: '#/components/schemas/Kind'}
        side: {type: string, enum: [debit, credit], description: 'A debit takes money from the account, and a credit adds to it.'}
        role: {type: string, description: 'That of the leg, such as payer, payee, fee, split or charge.'}
        amount: {type: string, x-decimal: true, description: 'A decimal number, such as `10.50`.'}
        currency: {type: string, description: A code of ISO 4217.}
        counterparty:
          $ref: '#/components/schemas/Party'
          description: The payee if the account is the payer's, and otherwise the payer. For a fee or a split, it has only the institution.
        description: {type: string, description: The text for the parties.}
        reference: {type: string, description: The caller's own reference. Only the key that ordered the payment sees it.}
        createdAt: {type: string, format: date-time, description: When the hub accepted the payment.}
        completedAt: {type: string, format: date-time, description: When the payment became final. It is absent until then.}
    Money:
      type: object
      required: [amount, currency]
      properties:
        amount: {type: string, x-decimal: true, description: 'A decimal number, such as `10.50`.'}
        currency: {type: string, description: A code of ISO 4217.}
    Payment:
      type: object
      required: [id, kind, state, version, from, to, amount, currency, fees, legs, links]
      properties:
        id: {type: string, description: The hub's id for the payment.}
        kind: {$ref: '#/components/schemas/Kind'}
        state: {$ref: '#/components/schemas/State'}
        version: {type: integer, description: 'Grows with every change, and may also grow without one.'}
        from: {$ref: '#/components/schemas/Party', description: The payer.}
        to: {$ref: '#/components/schemas/Party', description: The payee.}
        amount: {type: string, x-decimal: true, description: 'The amount that was ordered, as a decimal number.'}
        currency: {type: string, description: A code of ISO 4217.}
        description: {type: string, description: The text for the parties.}
        purpose: {type: string, description: The code for the purpose.}
        attributes: {$ref: '#/components/schemas/Strings', description: 'Values that a rail, a hook or an account system defines.'}
        reference: {type: string, description: The caller's own reference. Only the side that ordered the payment sees it.}
        metadata:
          $ref: '#/components/schemas/Strings'
          description: The caller's own values. Only the side that ordered the payment sees them.
        executeAt: {type: string, format: date-time, description: When a scheduled payment starts.}
        expiresAt: {type: string, format: date-time, description: When the payment is aborted if it has not been sent.}
        nextAction: {$ref: '#/components/schemas/NextAction'}
        failure: {$ref: '#/components/schemas/Failure'}
        void:
          type: boolean
          description: The payment is ABORTED, and certainly unpaid. Pay again only if this is true. If it becomes true later, an event follows.
        mayRepeat: {type: boolean, description: 'The collection is ABORTED, and its flow may still try it again. Cancel it to stop that.'}
        grant: {type: string, description: The tenant's named grant under which a flow has started this payment.}
        failedStarts:
          type: array
          items: {$ref: '#/components/schemas/FailedStart'}
          description: The payments that its flow or hooks have tried to start from this caller's credit or under its grants, and that have moved nothing.
        products:
          type: array
          items: {$ref: '#/components/schemas/Product'}
          description: The hooks and flows of this caller's side that have rejected the payment, charged a fee or started further payments.
        inSuspense: {type: boolean, description: Some of the payee's money is in a suspense account.}
        refunded: {$ref: '#/components/schemas/Money', description: The sum of the COMMITTED refunds.}
        returned: {$ref: '#/components/schemas/Money', description: The sum of the booked returns.}
        fees: {type: array, items: {$ref: '#/components/schemas/Fee'}, description: What the parties pay beside the amount.}
        legs: {type: array, items: {$ref: '#/components/schemas/Leg'}, description: The debits and credits that make up the payment.}
        returns:
          type: array
          items: {$ref: '#/components/schemas/PaymentReturn'}
          description: The reports of a rail that it has undone the payment. The payment stays COMMITTED.
        links: {$ref: '#/components/schemas/Links', description: The ids of related payments and of the batch.}
        createdBy: {type: string, description: The caller that ordered the payment.}
        createdAt: {type: string, format: date-time, description: When the hub accepted the payment. It never changes.}
        completedAt: {type: string, format: date-time, description: When the payment became final.}
    NextAction:
      type: object
      description: What the payment needs from this caller.
      required: [type]
      properties:
        type:
          type: string
          enum: [confirm, redirect, otp]
          description: >-
            `confirm`: confirm or cancel the payment. `redirect`: send the payer to `url`. `otp`: confirm with the payer's one-time
            password.
        id: {type: string, description: Present if the payment's flow asks. Send it as `actionId`.}
        name: {type: string, description: 'What the flow asks, in the words of its author, such as `release`.'}
        quote: {$ref: '#/components/schemas/Quote', description: What the payer agrees to by confirming.}
        url: {type: string, description: The page to send the payer to.}
        retriesLeft: {type: integer, description: 'How many passwords the payer may still enter, if that is known.'}
        message: {type: string, description: The provider's text for the payer.}
        expiresAt: {type: string, format: date-time, description: When the payment is aborted if it is not confirmed.}
    Quote:
      type: object
      required: [version, total, payeeAmount]
      properties:
        version: {type: integer, description: Changes with the quote. Pass it as `quoteVersion` to confirm only this quote.}
        payeeName: {type: string, description: The name that the lookup has found.}
        total: {$ref: '#/components/schemas/Money', description: 'What the payer pays, with fees.'}
        payeeAmount: {$ref: '#/components/schemas/Money', description: 'What the payee gets, after fees.'}
    Failure:
      type: object
      description: Why the payment is ABORTED or IN_DOUBT.
      required: [code, message]
      properties:
        code: {type: string, description: 'Such as INSUFFICIENT_FUNDS. Hooks and flows may add codes.'}
        message: {type: string, description: 'The cause, for people. The text may change.'}
        party: {type: string, enum: [from, to], description: The side that has rejected the payment.}
    FailedStart:
      type: object
      required: [name, failure]
      properties:
        name: {type: string, description: 'The name that the flow has given to the start, such as `sweep`.'}
        payment: {type: string, description: 'The id of the started payment. Absent if the start was rejected, and ordered none.'}
        failure: {$ref: '#/components/schemas/Failure'}
    Product:
      type: object
      required: [name]
      properties:
        name: {type: string, description: 'The id of the process or the decision, such as `cashback`.'}
        hook: {type: string, description: 'The hook that it is bound to: `screening`, `fees` or `committed`. Absent for a flow.'}
        side: {type: string, description: 'The side of that hook: `payer` or `payee`.'}
        rejected: {type: boolean, description: It has rejected the payment. A key that is limited to accounts does not learn this.}
        fee: {$ref: '#/components/schemas/Fee', description: The fee that it has set.}
        started: {type: array, items: {$ref: '#/components/schemas/ProductStart'}, description: The payments that it has tried to start.}
    ProductStart:
      type: object
      required: [name]
      properties:
        name: {type: string, description: The name that the product has given to the start.}
        grant: {type: string, description: The named grant that it has used.}
        payment: {type: string, description: 'The id of the started payment. Absent if the start was rejected, and ordered none.'}
        amount: {type: string, x-decimal: true, description: 'A decimal number, such as `10.50`.'}
        currency: {type: string, description: A code of ISO 4217.}
        code: {type: string, description: 'Why the start has failed, such as `LIMIT_EXCEEDED`. Absent unless it has.'}
    Fee:
      type: object
      required: [bearer, amount, currency]
      properties:
        id:
          type: string
          description: >-
            Names the fee. It is the id of the fee's leg, such as `tariff` for a fees hook, or `levy` if a flow says so. What a party's
            institution charges is `payer-charge`, `payee-charge` or `rail-markup`. What a rail charges the tenant is no fee, but a leg.
        bearer: {type: string, enum: [PAYER, PAYEE], description: The party that pays the fee.}
        amount: {type: string, x-decimal: true, description: 'A decimal number, such as `10.50`.'}
        currency: {type: string, description: A code of ISO 4217.}
    Leg:
      type: object
      required: [id, side, role, amount, currency, tenant, state]
      properties:
        id: {type: string, description: 'Names the leg within its payment, such as `payer`.'}
        side: {type: string, enum: [debit, credit], description: 'A debit takes money from the account, and a credit adds to it.'}
        role: {type: string, description: 'Such as payer, payee, fee, split, exchange, suspense or charge.'}
        amount: {type: string, x-decimal: true, description: 'A decimal number, such as `10.50`.'}
        currency: {type: string, description: A code of ISO 4217.}
        tenant: {type: string, description: The tenant whose account system or rail has the leg.}
        rail: {type: string, description: Present if the leg is on a rail.}
        system: {type: string, description: Present if the account is at a further account system of the tenant.}
        account: {type: string, description: Present if the account is the caller's own.}
        state:
          type: string
          enum: [idle, open, held, done]
          description: >-
            `idle`: nothing is held or moved. `open`: an operation awaits its outcome. `held`: the money is reserved. `done`: it has
            moved.
        providerReference: {type: string, description: 'The leg''s reference at its rail or account system, such as a receipt number.'}
    PaymentReturn:
      type: object
      required: [state]
      properties:
        state:
          type: string
          enum: [reported, booked, matched, open]
          description: >-
            `reported`: not booked yet. `booked`: a payment has booked it. `matched`: it needs no booking. `open`: an operator must
            resolve it.
        amount: {type: string, x-decimal: true, description: 'What came back, as a decimal number.'}
        currency: {type: string, description: A code of ISO 4217.}
        reason: {type: string, description: 'The cause, for people.'}
        payment: {type: string, description: The payment that books the return.}
        providerReference: {type: string, description: The provider's id for the return.}
        providerCode: {type: string, description: 'The provider''s own code for the cause, such as AC04.'}
    Links:
      type: object
      properties:
        batch: {type: string, description: The batch that the payment is a row of.}
        original: {type: string, description: 'The payment that a refund, a return, an assignment, a correction or a recovery refers to.'}
        startedBy: {type: string, description: 'The payment whose flow has started this one.'}
        started: {type: array, items: {type: string}, description: 'The payments that its flow has started, also those that have failed.'}
        repeatOf: {type: string, description: The failed collection that this one tries again.}
        repeats: {type: array, items: {type: string}, description: 'The collections that have tried this one again, oldest first.'}
        transfer: {type: string, description: 'The id in the references at account systems and rails, if that is not `id`.'}
        providers: {$ref: '#/components/schemas/Strings', description: 'The providers'' references for the payment, by the id of the rail.'}
    PaymentList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Payment'}, description: 'The payments, with the newest first.'}
        next: {type: string, description: Pass it as `after` to get the next page. The last page has none.}
    BatchRequest:
      type: object
      additionalProperties: false
      required: [payments]
      properties:
        payments:
          type: array
          minItems: 1
          maxItems: 10000
          items: {$ref: '#/components/schemas/BatchPayment'}
          description: The rows of the batch. Each becomes a payment.
        purpose: {$ref: '#/components/schemas/Code', description: 'A code for the purpose of all rows, such as SALA.'}
        metadata: {$ref: '#/components/schemas/Metadata'}
        executeAt: {type: string, format: date-time, description: 'When to start, at most 31 days ahead. A past time means now.'}
        program:
          $ref: '#/components/schemas/Label'
          description: A programme of the tenant's directory. Its account pays the rows without `from`.
        registeringInstitution:
          $ref: '#/components/schemas/Label'
          description: The institution that has registered the beneficiaries. The directory's adapter gets it.
    RetryRequest:
      type: object
      additionalProperties: false
      properties:
        rows:
          type: array
          minItems: 1
          maxItems: 10000
          items: {$ref: '#/components/schemas/RetryRow'}
          description: The default is every row that has certainly not been paid, and was not retried before.
    RetryRow:
      type: object
      additionalProperties: false
      required: [row]
      properties:
        row: {type: integer, minimum: 1, maximum: 1000000, description: The row's number in the result file. The first is 1.}
        to: {$ref: '#/components/schemas/PayeeCorrection'}
    PayeeCorrection:
      type: object
      additionalProperties: false
      description: Corrects the row's payee. An absent field keeps its value.
      properties:
        type: {$ref: '#/components/schemas/PartyType'}
        id: {type: string, minLength: 1, maxLength: 128, description: 'The identifier, such as a phone number or an account number.'}
        institution: {$ref: '#/components/schemas/Institution', description: 'A tenant, a rail or a DFSP.'}
        name: {$ref: '#/components/schemas/Text', description: The payee's name.}
        bankCode: {$ref: '#/components/schemas/Code', description: 'The payee''s bank on a rail, from the rail''s list of codes.'}
        address: {$ref: '#/components/schemas/Address'}
    BatchParty:
      type: object
      additionalProperties: false
      description: Only a payee on a rail may have a `bankCode`, and only a payee an `address`.
      required: [type, id]
      properties:
        type: {$ref: '#/components/schemas/PartyType'}
        id: {type: string, minLength: 1, maxLength: 128, description: 'The identifier, such as a phone number or an account number.'}
        institution: {type: string, pattern: '^[!-~]{1,64}$', description: 'A tenant, a rail or a DFSP.'}
        name: {$ref: '#/components/schemas/Text', description: The party's name.}
        bankCode: {$ref: '#/components/schemas/Code', description: 'The payee''s bank on a rail, from the rail''s list of codes.'}
        address: {$ref: '#/components/schemas/Address'}
    BatchPayment:
      type: object
      additionalProperties: false
      description: A transfer or a payout. Its `reference` is unique in the batch, and its `description` has at most 256 bytes.
      required: [to, amount, currency]
      properties:
        from: {$ref: '#/components/schemas/BatchParty', description: The payer. Required unless the account of `program` pays.}
        to: {$ref: '#/components/schemas/BatchParty', description: The payee.}
        amount: {$ref: '#/components/schemas/Amount'}
        currency: {$ref: '#/components/schemas/Currency'}
        description: {$ref: '#/components/schemas/Text', description: A text for the parties.}
        reference: {type: string, pattern: '^[ -~]{1,128}$', description: The caller's own reference for the row.}
    Batch:
      type: object
      required: [id, state, counts, totals, createdAt]
      properties:
        id: {type: string, description: The hub's id for the batch.}
        state: {$ref: '#/components/schemas/BatchState'}
        purpose: {type: string, description: The code for the purpose of all rows.}
        metadata: {$ref: '#/components/schemas/Metadata'}
        retryOf: {type: string, description: The batch in which the rows have failed.}
        fileName: {type: string, description: The name of the batch's file.}
        program: {type: string, description: The batch's programme.}
        heldBatch:
          type: string
          description: >-
            Only in the response to a retry: the batch with those skipped rows that equal a row of another batch. It waits for an
            operator, because such a row may be another debt.
        counts: {$ref: '#/components/schemas/BatchCounts', description: 'The number of rows, by outcome.'}
        totals: {type: array, items: {$ref: '#/components/schemas/BatchTotal'}, description: 'The sums of the rows, for each currency.'}
        duplicateOf: {type: string, description: A recent batch with some of the same payments.}
        warnings: {type: array, items: {type: string}, description: Only in the response that creates the batch.}
        executeAt: {type: string, format: date-time, description: When a scheduled batch starts.}
        createdAt: {type: string, format: date-time, description: When the hub accepted the batch.}
    BatchState:
      type: string
      enum: [SCHEDULED, HELD, IN_PROGRESS, COMPLETED, CANCELLED]
      description: >-
        SCHEDULED: it waits for `executeAt`. HELD: it has duplicate rows, and waits for an operator. IN_PROGRESS: some rows have
        not ended. COMPLETED: all rows have ended, paid or not. CANCELLED: it was stopped.
    BatchList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Batch'}, description: 'The batches, with the newest first.'}
        next: {type: string, description: Pass it as `after` to get the next page. The last page has none.}
    BatchEventData:
      type: object
      description: Read the batch for its state and counts.
      required: [id, createdAt]
      properties:
        id: {type: string, description: The id of the batch.}
        purpose: {type: string, description: The code for the purpose of all rows.}
        metadata: {$ref: '#/components/schemas/Metadata'}
        retryOf: {type: string, description: The batch in which the rows have failed.}
        duplicateOf: {type: string, description: Only in `batch.held` and `batch.rejected`.}
        createdAt: {type: string, format: date-time, description: When the hub accepted the batch.}
    BatchCounts:
      type: object
      required: [total, committed, aborted, inDoubt, pending, cancelled, skipped]
      properties:
        total: {type: integer, description: All rows.}
        committed: {type: integer, description: The rows that are paid.}
        aborted: {type: integer, description: The rows that have failed.}
        inDoubt: {type: integer, description: The rows whose payments are IN_DOUBT.}
        pending: {type: integer, description: The rows that wait or are in progress.}
        cancelled: {type: integer, description: The rows that were cancelled before they started.}
        skipped: {type: integer, description: Duplicates that an approver has left out.}
        returned: {type: integer, description: 'Those of the committed rows that have come back, in whole or part.'}
        refunded: {type: integer, description: 'Those of the committed rows that were refunded, in whole or part.'}
        blocked: {type: integer, description: 'Those of the pending rows that cannot start, because 1,000 earlier ones wait.'}
        notStopped: {type: integer, description: The rows of a cancelled batch that are paid or may still be.}
    BatchTotal:
      type: object
      required: [currency, total, committed, aborted]
      properties:
        currency: {type: string, description: A code of ISO 4217.}
        total: {type: string, x-decimal: true, description: 'The sum of all rows, as a decimal number.'}
        committed: {type: string, x-decimal: true, description: The sum of the rows that are paid.}
        aborted: {type: string, x-decimal: true, description: The sum of the rows that have failed.}
        returned: {type: string, x-decimal: true, description: The part of committed that has come back.}
        refunded: {type: string, x-decimal: true, description: The part of committed that was refunded.}
    EventType:
      description: What has changed. `payment.updated` is a change without a new state, such as a refund, a return or a new `nextAction`.
      type: string
      enum: [payment.received, payment.reserved, payment.committed, payment.aborted, payment.in_doubt, payment.updated,
        batch.held, batch.rejected, batch.accepted, batch.completed, batch.cancel_requested]
    Event:
      type: object
      required: [id, type, timestamp, data]
      properties:
        id: {type: string, description: 'Is the same in each delivery, so a receiver can drop duplicates by it.'}
        type: {$ref: '#/components/schemas/EventType'}
        timestamp: {type: string, format: date-time, description: When the change happened.}
        data:
          anyOf: [{$ref: '#/components/schemas/Payment'}, {$ref: '#/components/schemas/BatchEventData'}]
          description: The whole payment after the change, or the batch.
    EventList:
      type: object
      required: [items, next, hasMore]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Event'}, description: 'The events, with the oldest first.'}
        next: {type: string, description: Always present. Store it together with the effects of the items.}
        hasMore: {type: boolean, description: 'If true, continue at once, even after an empty page.'}
    WebhookRequest:
      type: object
      additionalProperties: false
      required: [url]
      properties:
        url:
          type: string
          pattern: '^https?://[!#-;=?-~]+$'
          maxLength: 512
          description: Where events are posted. It needs `https` and a public address, except in `payhub dev` or with `callbacks.private`.
        types:
          type: array
          description: The default is all events of payments.
          minItems: 1
          uniqueItems: true
          items: {$ref: '#/components/schemas/EventType'}
        stopOnGone: {type: boolean, description: A response with the status 410 disables the webhook.}
        headers:
          type: object
          description: >-
            Further headers of each delivery, such as the receiver's `Authorization`. The hub stores their values encrypted, and never
            shows them. Together with `url`, they may have about 600 bytes.
          maxProperties: 8
          propertyNames: {pattern: '^[A-Za-z][A-Za-z0-9-]{0,63}$'}
          additionalProperties: {type: string, pattern: '^[!-~]([ -~]*[!-~])?$'}
    RotationRequest:
      type: object
      additionalProperties: false
      properties:
        overlapSeconds: {type: integer, minimum: 0, maximum: 604800, default: 86400, description: How long the old secret signs too.}
    Webhook:
      type: object
      required: [id, url]
      properties:
        id: {type: string, description: The hub's id for the webhook.}
        url: {type: string, description: Where events are posted.}
        types:
          type: array
          items: {$ref: '#/components/schemas/EventType'}
          description: The events that it gets. Without this field, it gets all events of payments.
        headerNames: {type: array, items: {type: string}, description: The names of its own headers.}
        owner: {type: string, description: The key whose accounts limit the webhook.}
        stopOnGone: {type: boolean, description: A response with the status 410 disables the webhook.}
        disabled: {type: boolean, description: An operator or a 410 has ended its deliveries for good.}
        secret: {type: string, description: The key of the signatures. Only the responses to a creation and a rotation have it.}
        problem: {type: string, description: Why the node that responds sends nothing to this webhook.}
    WebhookList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Webhook'}, description: The webhooks.}
    DeliveryState:
      type: string
      enum: [pending, succeeded, failed]
      description: '`pending`: it will be tried. `succeeded`: the receiver responded with 2xx. `failed`: the hub has stopped trying.'
    Delivery:
      type: object
      required: [id, event, state, attempts]
      properties:
        id: {type: string, description: The id of the event.}
        event: {$ref: '#/components/schemas/Event', description: The body that is posted.}
        state: {$ref: '#/components/schemas/DeliveryState'}
        attempts: {type: array, description: The last ten., items: {$ref: '#/components/schemas/DeliveryAttempt'}}
        nextAttemptAt: {type: string, format: date-time, description: When a pending delivery is tried next.}
    DeliveryAttempt:
      type: object
      required: [at]
      properties:
        at: {type: string, format: date-time, description: When the request was sent.}
        status: {type: integer, description: The receiver's HTTP status.}
        error: {type: string, description: Why the attempt has failed.}
    DeliveryList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Delivery'}, description: 'The deliveries, with the newest event first.'}
        next: {type: string, description: Pass it as `after` to get the next page. The last page has none.}
