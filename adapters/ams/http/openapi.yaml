openapi: 3.0.3
info:
  title: payhub account system contract
  version: "1"
  description: |
    An adapter serves this API in front of one tenant's core banking system. payhub is the client.

    1. Execute a reference at most once, also when copies arrive at the same time or after a restart. A repeat gets the first
       response. The same reference with another body is rejected with `REFERENCE_CONFLICT`.
    2. Store a rejection as you store a success, unless the request has `retryable: true`. A delayed copy of a rejected request
       must not succeed.
    3. Reject only with status 422 and a listed code, and only if nothing was posted. payhub treats every other error as an
       unknown outcome: it queries `GET /operations` and repeats the request. Status 429 means that the request was not started.
    4. A hold stays until payhub posts or releases it. It must not expire.

    With `creditOnly: true`, rules 1, 2 and 4 do not apply, and the adapter keeps no state. It serves `/health`, `/parties`,
    `/accounts/{account}` without balances, and credits to `/postings`. payhub sends each credit once, and an operator settles an
    unknown outcome.

    With `stateless: true`, rules 1 and 2 do not apply. The adapter gives the core each reference, and `GET /operations` finds it there.
    payhub sends each write once, with the header `Payhub-At-Most-Once: true`. Return 400 to a write without it.

    Each request that belongs to a payment has its id in the header `Payhub-Transaction-Id`, percent-encoded.

    Amounts are decimal strings in major units. Trailing zeros do not matter. Ignore unknown fields in requests.
security: [{}, {oauth2: []}]
paths:
  /health:
    get:
      operationId: health
      summary: Check that the core can be read
      description: Call the core. After an outage, payhub risks a credit of a credit-only system only once this check passes.
      responses:
        "200": {description: Healthy. The body is ignored.}
        default: {description: Not healthy.}
  /parties:
    get:
      operationId: lookUpParty
      summary: Find the account of an alias
      parameters:
        - {name: type, in: query, required: true, schema: {type: string, example: MSISDN}}
        - {name: id, in: query, required: true, schema: {type: string, example: "27713803912"}}
        - {name: subId, in: query, schema: {type: string}}
      responses:
        "200": {$ref: "#/components/responses/Account"}
        "404": {description: "`PARTY_NOT_FOUND`", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
  /accounts/{account}:
    parameters: [{$ref: "#/components/parameters/Account"}]
    get:
      operationId: getAccount
      summary: Read an account and its balances
      responses:
        "200": {$ref: "#/components/responses/Account"}
        "404": {$ref: "#/components/responses/AccountNotFound"}
  /accounts/{account}/statement:
    parameters: [{$ref: "#/components/parameters/Account"}]
    get:
      operationId: getStatement
      summary: List the postings of an account, oldest first
      parameters:
        - {name: after, in: query, required: true, description: Only lines with a greater sequence., schema: {type: integer, format: int64, minimum: 0}}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        "200": {description: One page., content: {application/json: {schema: {$ref: "#/components/schemas/Statement"}}}}
        "404": {$ref: "#/components/responses/AccountNotFound"}
  /holds:
    post:
      operationId: hold
      summary: Reserve an amount
      description: "Lowers `available` and leaves `balance`. Not called with `holds: debit`."
      requestBody: {$ref: "#/components/requestBodies/Operation"}
      responses:
        "200": {$ref: "#/components/responses/Receipt"}
        "422": {$ref: "#/components/responses/Rejection"}
    get:
      operationId: listHolds
      summary: List payhub's open holds, oldest first
      description: "Optional. payhub uses it to find stale holds. Not called with `holds: debit`."
      parameters:
        - {name: before, in: query, required: true, schema: {type: string, format: date-time}}
        - {$ref: "#/components/parameters/Limit"}
      responses:
        "200":
          description: The receipts of the holds.
          content:
            application/json:
              schema: {type: object, required: [holds], properties: {holds: {type: array, items: {$ref: "#/components/schemas/Receipt"}}}}
        "404": {description: "`UNSUPPORTED`", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
  /postings:
    post:
      operationId: post
      summary: Debit or credit an account against the settlement account
      description: "`direction` is set. A debit with `hold` posts that whole hold and ends it; a debit without it needs available funds."
      parameters:
        - {name: Payhub-Rail, in: header, description: "The rail on which the money of a credit has arrived, percent-encoded.", schema: {type: string}}
        - name: Payhub-Receipt
          in: header
          description: The provider's receipt of that money, percent-encoded. A repeat may have one that the first request lacked.
          schema: {type: string}
      requestBody: {$ref: "#/components/requestBodies/Operation"}
      responses:
        "200": {$ref: "#/components/responses/Receipt"}
        "422": {$ref: "#/components/responses/Rejection"}
  /validations:
    post:
      operationId: validate
      summary: Check a credit before its money is taken from the payer
      description: "Called only with `validate: true`, in place of `GET /accounts/{account}`. It changes nothing, and may be repeated."
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Validation"}
      responses:
        "200": {$ref: "#/components/responses/Account"}
        "422":
          description: "`ACCOUNT_NOT_FOUND`, `ACCOUNT_CLOSED`, `ACCOUNT_FROZEN`, `CURRENCY_MISMATCH`, `LIMIT_EXCEEDED` or `OTHER`"
          content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
  /releases:
    post:
      operationId: release
      summary: End a hold without a posting
      description: "`hold` is set. payhub ends each hold once, by a posting or by a release. Not called with `holds: debit`."
      requestBody: {$ref: "#/components/requestBodies/Operation"}
      responses:
        "200": {$ref: "#/components/responses/Receipt"}
        "422": {$ref: "#/components/responses/Rejection"}
  /operations:
    get:
      operationId: findOperation
      summary: Find an executed hold, posting or release
      description: Read from the primary database, never from a replica or cache. A hold is still found after it has ended.
      parameters:
        - {name: reference, in: query, required: true, schema: {type: string}}
      responses:
        "200": {$ref: "#/components/responses/Receipt"}
        "404":
          description: "`OPERATION_NOT_FOUND`: the reference is unknown or was rejected."
          content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
  /sandbox/accounts/{account}:
    parameters: [{$ref: "#/components/parameters/Account"}]
    put:
      operationId: openSandboxAccount
      summary: Open a funded test account
      description: Only `payhub ams test` calls this. Never serve it in production.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SandboxAccount"}
      responses:
        "200": {$ref: "#/components/responses/Account"}
  /sandbox/accounts/{account}/status:
    parameters: [{$ref: "#/components/parameters/Account"}]
    put:
      operationId: setSandboxStatus
      summary: Freeze, unfreeze or close a test account
      description: Only `payhub ams test` calls this. Never serve it in production.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SandboxStatus"}
      responses:
        "200": {$ref: "#/components/responses/Account"}
        "501": {description: The core has no such status. The checks that need it are skipped.}
components:
  securitySchemes:
    oauth2:
      type: oauth2
      description: Optional, as is mutual TLS. The tenant's configuration names the token URL and the scopes.
      flows: {clientCredentials: {tokenUrl: /token, scopes: {}}}
  parameters:
    Account: {name: account, in: path, required: true, schema: {type: string}}
    Limit: {name: limit, in: query, required: true, schema: {type: integer, minimum: 1, maximum: 1000}}
  requestBodies:
    Operation: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}}
  responses:
    Account: {description: The account., content: {application/json: {schema: {$ref: "#/components/schemas/Account"}}}}
    AccountNotFound: {description: "`ACCOUNT_NOT_FOUND`", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    Receipt: {description: "Executed, now or earlier. 201 is accepted too.", content: {application/json: {schema: {$ref: "#/components/schemas/Receipt"}}}}
    Rejection:
      description: Not executed.
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/Error"}
              - properties:
                  code:
                    type: string
                    description: "`ACCOUNT_LOCKED` is not final, so do not store it. payhub sends the request again later."
                    enum: [ACCOUNT_NOT_FOUND, ACCOUNT_CLOSED, ACCOUNT_FROZEN, ACCOUNT_LOCKED, CURRENCY_MISMATCH, INSUFFICIENT_FUNDS,
                      LIMIT_EXCEEDED, HOLD_NOT_FOUND, REFERENCE_CONFLICT]
  schemas:
    Amount: {type: string, pattern: '^-?[0-9]+(\.[0-9]+)?$', example: "10.50"}
    Currency: {type: string, pattern: "^[A-Z]{3}$", example: USD}
    Status: {type: string, enum: [OPEN, FROZEN, CLOSED]}
    Error:
      type: object
      required: [code]
      properties:
        code: {type: string}
        message: {type: string, description: Shown to operators and callers.}
    Account:
      type: object
      description: Only a credit-only system and a validation may omit `balance` and `available`.
      required: [account, name, currency, status]
      properties:
        account: {type: string, description: The core's own identifier.}
        name: {type: string, description: The holder.}
        currency: {$ref: "#/components/schemas/Currency"}
        status: {$ref: "#/components/schemas/Status"}
        balance: {$ref: "#/components/schemas/Amount"}
        available: {$ref: "#/components/schemas/Amount"}
        attributes:
          type: object
          description: Such as the amount due. A party lookup shows those that the tenant lists in `attributes`.
          additionalProperties: {type: string}
    Operation:
      type: object
      required: [reference, operation, account, amount, currency]
      properties:
        reference: {type: string, maxLength: 128, description: The idempotency key.}
        operation: {type: string, enum: [hold, book, release, credit, reverse], description: The step of the payment. Return it on the statement.}
        account: {type: string}
        amount: {$ref: "#/components/schemas/Amount"}
        currency: {$ref: "#/components/schemas/Currency"}
        direction: {type: string, enum: [DEBIT, CREDIT]}
        hold: {type: string, description: The reference of the hold that this operation ends.}
        original: {type: string, description: "The reference of the operation that this posting undoes, for information."}
        retryable: {type: boolean, description: Do not store a rejection. payhub sends the reference again until it is accepted.}
        instruction: {$ref: "#/components/schemas/Instruction"}
        customData: {$ref: "#/components/schemas/CustomData"}
    CustomData:
      type: array
      description: The caller's own data. A credit has it with sendCustomData. Ignore it when you compare the bodies of a reference.
      items: {$ref: "#/components/schemas/CustomDataEntry"}
    Instruction:
      type: object
      description: Who pays whom, and why. It is sent with sendInstruction. Ignore it when you compare the bodies of a reference.
      required: [kind, payer, payee]
      properties:
        kind: {type: string, description: "transfer, payout, collection, incoming, request, refund, return, assignment, correction or recovery"}
        payer: {$ref: "#/components/schemas/PartyDetails"}
        payee: {$ref: "#/components/schemas/PartyDetails"}
        description: {type: string}
        purpose: {type: string}
        attributes: {type: object, additionalProperties: {type: string}}
    PartyDetails:
      type: object
      properties:
        partyIdType: {type: string}
        partyIdentifier: {type: string}
        partySubIdOrType: {type: string}
        fspId: {type: string}
        name: {type: string}
        bankCode: {type: string}
        attributes: {type: object, additionalProperties: {type: string}}
    Receipt:
      type: object
      description: Repeats the request. A receipt with other values is an unknown outcome.
      required: [reference, account, amount, currency, at]
      properties:
        reference: {type: string}
        account: {type: string}
        amount: {$ref: "#/components/schemas/Amount"}
        currency: {$ref: "#/components/schemas/Currency"}
        at: {type: string, format: date-time}
    Statement:
      type: object
      required: [currency, lines, more]
      properties:
        currency: {$ref: "#/components/schemas/Currency"}
        more: {type: boolean}
        lines:
          type: array
          items: {$ref: "#/components/schemas/StatementLine"}
    StatementLine:
      type: object
      description: "`amount` is negative for a debit, and `balance` is the balance after it. Postings that payhub did not make have no reference."
      required: [sequence, at, amount, balance]
      properties:
        sequence: {type: integer, format: int64, minimum: 1, description: Increases with each line. It may have gaps.}
        at: {type: string, format: date-time}
        reference: {type: string}
        operation: {type: string}
        amount: {$ref: "#/components/schemas/Amount"}
        balance: {$ref: "#/components/schemas/Amount"}
    Validation:
      type: object
      required: [account, amount, currency]
      properties:
        account: {type: string}
        amount: {$ref: "#/components/schemas/Amount"}
        currency: {$ref: "#/components/schemas/Currency"}
        instruction: {$ref: "#/components/schemas/Instruction"}
        customData: {$ref: "#/components/schemas/CustomData"}
    SandboxAccount:
      type: object
      required: [name, currency, balance, msisdn]
      properties:
        name: {type: string}
        currency: {$ref: "#/components/schemas/Currency"}
        balance: {$ref: "#/components/schemas/Amount"}
        msisdn: {type: string}
    SandboxStatus: {type: object, required: [status], properties: {status: {$ref: "#/components/schemas/Status"}}}
    CustomDataEntry: {type: object, required: [key], properties: {key: {type: string}, value: {description: Any JSON value.}}}
