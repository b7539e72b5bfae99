openapi: 3.1.0
info:
  title: payhub rail adapter
  version: "1"
  description: |
    An adapter connects payhub to a provider that pays or charges parties outside the hub. It translates messages and codes.
    payhub supplies idempotency, retries, polling, deadlines and the payment's status.

    Only a response with the status 200 and a listed state says anything about an operation. After any other response, and
    after none, the outcome is unknown and payhub queries it. Both sides ignore members that they do not know.

    An error response may have the body `{"reason": "…"}` with the provider's own words, which callers and operators read.

    For logs, a request about one operation has its payment's id in the header `Payhub-Transaction-Id`, percent-encoded,
    and a W3C `traceparent`.
paths:
  /capabilities:
    get:
      operationId: capabilities
      summary: Say what the adapter can do
      description: Each node of payhub reads this once, and keeps it until it restarts.
      responses:
        "200":
          description: The capabilities. What is not listed is absent.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Capabilities"}
              example: {operations: [payout, collect], idempotent: true}
  /operations/{reference}:
    parameters:
      - name: reference
        in: path
        required: true
        description: payhub's name for the operation. It is opaque, and the same in every request.
        schema: {type: string, maxLength: 128}
    put:
      operationId: send
      summary: Send an operation
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Operation"}
            example:
              kind: payout
              party: {partyIdType: MSISDN, partyIdentifier: "254708374149"}
              amount: {amount: "10.50", currency: USD}
              deadline: "2030-01-31T12:00:30.000Z"
              shortReference: b0a19ee0658a50dca2486862c6c20576p00
              callbackUrl: https://hub.bank.example/rails/callbacks/2251799813685251/b0a19ee0-658a-50dc-a248-6862c6c20576:payout/TOKEN
      responses:
        "200": {$ref: "#/components/responses/Result"}
        default: {description: The outcome is unknown.}
    get:
      operationId: query
      summary: Query an operation
      description: It moves no money, and may name an operation that was never sent.
      parameters:
        - {$ref: "#/components/parameters/Kind"}
        - {$ref: "#/components/parameters/ShortReference"}
        - {$ref: "#/components/parameters/ProviderReference"}
        - name: Payhub-Refunds
          in: header
          description: In a refund, the original's providerReference or else its reference, percent-encoded.
          schema: {type: string}
      responses:
        "200": {$ref: "#/components/responses/Result"}
        default: {description: The outcome is unknown.}
  /operations/{reference}/otp:
    post:
      operationId: authorize
      summary: Give the provider the payer's one-time password
      description: payhub calls this only after a result with otpRequired. Return that again if the payer may try another password.
      parameters:
        - {name: reference, in: path, required: true, schema: {type: string, maxLength: 128}}
        - {$ref: "#/components/parameters/Kind"}
        - {$ref: "#/components/parameters/ShortReference"}
        - {$ref: "#/components/parameters/ProviderReference"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [otp], properties: {otp: {type: string, maxLength: 32}}}
      responses:
        "200": {$ref: "#/components/responses/Result"}
        default: {description: The outcome is unknown.}
  /operations/{reference}/cancel:
    post:
      operationId: cancel
      summary: Request that the provider not execute a pending payout
      description: >-
        payhub calls this only if the capabilities have cancel, and repeats it before each query. The response says nothing about the
        outcome. payhub releases the money only if a query or a push then says rejected.
      parameters:
        - {name: reference, in: path, required: true, schema: {type: string, maxLength: 128}}
        - {$ref: "#/components/parameters/Kind"}
        - {$ref: "#/components/parameters/ShortReference"}
        - {$ref: "#/components/parameters/ProviderReference"}
      responses:
        "200":
          description: The provider has the request, even if it is too late.
          content:
            application/json:
              schema: {type: object}
        default: {description: payhub repeats the request.}
  /submissions/{id}:
    parameters:
      - {$ref: "#/components/parameters/SubmissionId"}
    put:
      operationId: submit
      summary: Send a set of payouts
      description: >-
        payhub calls this, and not PUT /operations, if the capabilities have submissions. Every copy has the same id and body. Each batch
        and currency has its own submission. Without cut-offs, a batch is also sealed ten minutes after its last row has joined. With
        dropsDuplicates, a lost request is repeated after 90 s, and then after twice the last wait. After rejected with halted and a
        scope, the members wait for a later submission. A whole that is rejected after one of its members was done puts the open members
        in doubt. A member whose state or amount cannot be read is in doubt. The whole is a mismatch if an entry has no reference, or if
        the whole is done and an entry's reference is not a member's.
      parameters:
        - name: Payhub-Deadline
          in: header
          description: The adapter must send nothing to its provider after this time.
          schema: {type: string, format: date-time}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Submission"}
      responses:
        "200": {$ref: "#/components/responses/SubmissionResult"}
        default: {description: The outcome is unknown.}
    get:
      operationId: querySubmission
      summary: Query a submission
      description: It moves no money, and may name a submission that was never sent.
      responses:
        "200": {$ref: "#/components/responses/SubmissionResult"}
        default: {description: The outcome is unknown.}
  /submissions/{id}/query:
    post:
      operationId: querySubmissionWithMembers
      summary: Query a submission, given all that payhub has of it
      description: >-
        payhub calls this in place of the GET if submissions has queryWithMembers. It moves no money. The providerReference is absent
        after a lost response, so never respond none for lack of it.
      parameters:
        - {$ref: "#/components/parameters/SubmissionId"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Submission"}
      responses:
        "200": {$ref: "#/components/responses/SubmissionResult"}
        default: {description: The outcome is unknown.}
  /submissions/{id}/file:
    post:
      operationId: writeFile
      summary: Write the file of a submission
      description: payhub calls this only if submissions has files, and stores the file for every copy. It sends nothing to the provider.
      parameters:
        - {$ref: "#/components/parameters/SubmissionId"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Submission"}
      responses:
        "200":
          description: The file, in a response of at most 16 MiB. Its name has at most 128 letters, digits, dots, hyphens and underscores.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/File"}
        default: {description: The submission is neither sent nor downloaded.}
  /responses:
    post:
      operationId: readFile
      summary: Read a provider's file that an operator has uploaded
      description: >-
        payhub calls this only if submissions has files, and several times for one upload. It has no effect, and gives the same response
        for the same file. A movement that debits a member's reference completes that payout, and another amount or payee puts it in
        doubt. One that debits a submission completes the members, if it is their total with or without the rejected ones. A reversal
        whose original is a member's reference returns that payout. After an unreadable file, no done or debit of a whole submission that
        was open pays its members. A response has at most 16 MiB and 100,000 list items, and must arrive within a minute.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/File"}
      responses:
        "200":
          description: What the file says.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Reading"}
        default: {description: Nothing is applied.}
  /quotes:
    post:
      operationId: quoteCharge
      summary: Quote the provider's charge for an operation
      description: >-
        payhub calls this only if the capabilities have chargeQuote. Return done with the charge, also if it is zero, or rejected. It is
        also called for a refund. A rejection or a missing charge ends the payment on this rail. A payout that fails over keeps its first
        quote.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/QuoteRequest"}
      responses:
        "200": {$ref: "#/components/responses/Result"}
        default: {description: "payhub repeats the request until the payment expires."}
  /parties:
    get:
      operationId: findParty
      summary: Look up a party before money moves
      description: >-
        payhub calls this only if the capabilities have partyLookup. It looks up the payers of collections too, so return done for a type
        that the provider accepts and cannot look up.
      parameters:
        - {name: type, in: query, required: true, schema: {type: string}}
        - {name: id, in: query, required: true, schema: {type: string}}
        - {name: bankCode, in: query, schema: {type: string}}
        - {name: subId, in: query, schema: {type: string}}
      responses:
        "200":
          description: The party was found, or cannot be paid or charged.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PartyResult"}
              example: {state: done, name: Wanjiku Kamau}
        default: {description: "payhub repeats the lookup until the payment's timeout."}
  /balance:
    get:
      operationId: balance
      summary: Return the float that payouts draw on
      description: payhub calls this every five minutes, and only if the capabilities have balance.
      responses:
        "200":
          description: The available balance of the tenant's account at the provider.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Amount"}
              example: {amount: "250000.00", currency: USD}
        default: {description: The balance is not known.}
  /statement:
    get:
      operationId: statement
      summary: List the movements of the tenant's account at the provider
      description: >-
        A reconciliation calls this, and only if the capabilities have statement. It requests a page up to four times. An empty page has
        an empty list of movements.
      parameters:
        - {name: from, in: query, required: true, description: The period includes it., schema: {type: string, format: date-time}}
        - {name: to, in: query, required: true, description: The period excludes it., schema: {type: string, format: date-time}}
        - {name: after, in: query, description: The next of the previous page., schema: {type: string}}
      responses:
        "200":
          description: One page, of at most 1,000 movements.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Statement"}
              example:
                movements:
                  - {kind: payment, providerReference: RKTQDM7W6S, amount: {amount: "-10.50", currency: USD}}
                  - {kind: charge, original: RKTQDM7W6S, amount: {amount: "-0.20", currency: USD}}
                opening: {amount: "100.00", currency: USD}
                closing: {amount: "89.30", currency: USD}
        default: {description: The reconciliation fails.}
  /rails/incoming/{tenant}/{rail}:
    description: payhub serves this path, and the adapter calls it.
    servers: [{url: "https://hub.bank.example"}]
    post:
      operationId: reportIncoming
      summary: Report money that has arrived
      description: Repeat the request until it gets a 200. payhub credits each providerReference once.
      security: [{incomingKey: []}]
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: rail, in: path, required: true, schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Incoming"}
            example:
              providerReference: RKTQDM7W6S
              payer: {partyIdType: MSISDN, partyIdentifier: "2547*****149"}
              account: green-1
              amount: {amount: "25.00", currency: USD}
      responses:
        "200":
          description: Accepted and durably stored. A repeated request gets the same response.
          content:
            application/json:
              schema:
                type: object
                required: [transactionId]
                properties:
                  transactionId: {type: string}
        "400": {description: The request is invalid.}
        "401": {description: "The key is not one of the rail's incomingKeys, or there is no such rail."}
        "409": {description: "The providerReference was reported before with another amount, or by another rail with other parties."}
        default: {description: Repeat the request.}
  /rails/validations/{tenant}/{rail}:
    description: payhub serves this path, and the adapter calls it.
    servers: [{url: "https://hub.bank.example"}]
    post:
      operationId: validateIncoming
      summary: Check an account before the provider takes the customer's money
      description: >-
        It stores nothing. Without an amount, payhub only looks the account up. After a 503, the adapter decides whether to take the
        money.
      security: [{incomingKey: []}]
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: rail, in: path, required: true, schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Validation"}
            example: {providerReference: RKTQDM7W6S, account: green-1, amount: {currency: USD}}
      responses:
        "200":
          description: The account was checked.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ValidationResult"}
              example: {valid: true, name: Amina Otieno}
        "400": {description: The request is invalid.}
        "401": {description: "The key is not one of the rail's incomingKeys, or there is no such rail."}
        default: {description: It is not known whether the account can be credited.}
  /rails/results/{tenant}/{rail}:
    description: payhub serves this path, and the adapter calls it.
    servers: [{url: "https://hub.bank.example"}]
    post:
      operationId: pushResult
      summary: Push the result of an operation
      description: >-
        It is idempotent. Add the original's providerReference and charge to a return, because it can be the first result that payhub
        sees. A push that fits no operation, or several, is tried again after 30 seconds, is offered to peer hubs with the same rail and
        key, and then goes to an operator.
      security: [{incomingKey: []}]
      parameters:
        - {name: tenant, in: path, required: true, schema: {type: string}}
        - {name: rail, in: path, required: true, schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Push"}
            example: {reference: b0a19ee0658a50dca2486862c6c20576p00, state: done, amount: {amount: "10.50", currency: USD}}
      responses:
        "200": {description: The operation has it.}
        "202": {description: "It fits no operation yet, and is durably stored."}
        "400": {description: The request is invalid.}
        "401": {description: "The key is not one of the rail's incomingKeys, or there is no such rail."}
        default: {description: Repeat the request.}
components:
  parameters:
    SubmissionId: {name: id, in: path, required: true, schema: {type: string, pattern: "^[A-Za-z0-9]{1,35}$"}}
    Kind: {name: Payhub-Operation-Kind, in: header, required: true, schema: {$ref: "#/components/schemas/Kind"}}
    ShortReference: {name: Payhub-Short-Reference, in: header, schema: {$ref: "#/components/schemas/ShortReference"}}
    ProviderReference:
      name: Payhub-Provider-Reference
      in: header
      description: The providerReference of an earlier result, percent-encoded. It is absent if payhub has none.
      schema: {type: string}
  securitySchemes:
    incomingKey: {type: http, scheme: bearer, description: "One of the rail's incomingKeys."}
  responses:
    Result:
      description: What the provider has said about the operation.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Result"}
          example: {state: done, providerReference: RKTQDM7W6S, amount: {amount: "10.50", currency: USD}}
    SubmissionResult:
      description: What the provider has said about the submission and its members.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/SubmissionResult"}
          example: {state: done, members: [{reference: b0a19ee0658a50dca2486862c6c20576p00, state: rejected, code: ACCOUNT_CLOSED}]}
  schemas:
    SubmissionRules:
      type: object
      properties:
        maxSize: {type: integer, minimum: 0, maximum: 20000}
        dropsDuplicates: {type: boolean, description: "The provider executes an id at most once, however often and however late it is sent."}
        timeZone: {type: string, description: "An IANA name, such as Africa/Nairobi. The default is UTC."}
        cutOffs: {type: array, items: {type: string}, description: "The times at which payhub seals what has gathered, such as 15:00."}
        weekend: {type: array, items: {type: string, enum: [monday, tuesday, wednesday, thursday, friday, saturday, sunday]}}
        holidays: {type: array, items: {type: string, format: date}}
        files: {type: boolean, description: "The adapter serves POST /submissions/{id}/file and POST /responses."}
        manual: {type: boolean, description: "With files: operators carry them, and payhub neither sends nor queries a submission."}
        queryWithMembers: {type: boolean, description: "The adapter serves POST /submissions/{id}/query."}
        singlePayouts: {type: boolean, description: "Only the rows of a batch go in submissions. Other payouts go to PUT /operations."}
    File:
      type: object
      required: [name, content]
      properties:
        name: {type: string}
        mediaType: {type: string}
        content: {type: string, description: The bytes in base64.}
    Reading:
      type: object
      description: It has results, movements or unreadable. If any part is invalid, payhub takes the whole file as unreadable.
      properties:
        unreadable: {type: string, description: "Why the file or a part of it cannot be read, without personal data."}
        results:
          type: array
          items: {$ref: "#/components/schemas/FileResult"}
        movements:
          type: array
          description: The entries of a statement. They complete and return payouts by payhub's reference.
          items: {$ref: "#/components/schemas/FileMovement"}
    Submission:
      type: object
      required: [sealedAt, executionDate, count, total, members]
      properties:
        sealedAt: {type: string, format: date-time}
        executionDate: {type: string, format: date}
        count: {type: integer}
        total: {$ref: "#/components/schemas/Amount"}
        file: {$ref: "#/components/schemas/File", description: "In a PUT, with files: the stored file. Send it as it is."}
        providerReference: {type: string, description: "In a query: the first one that a result has given the whole submission."}
        members:
          type: array
          items: {$ref: "#/components/schemas/Member"}
    SubmissionResult:
      description: >-
        The state concerns the whole. pending: the provider has it. done: each member that is not listed is paid. rejected: the provider
        has refused this copy, and pays none of its members.
      allOf:
        - {$ref: "#/components/schemas/Result"}
        - type: object
          properties:
            duplicate: {type: boolean, description: "The provider already had this id. payhub takes that as pending."}
            members: {type: array, items: {$ref: "#/components/schemas/Push"}}
    Kind: {type: string, enum: [payout, collect]}
    ShortReference:
      type: string
      pattern: "^[a-z0-9]{35}$"
      description: A second name of the operation, as unique and as stable as its reference. payhub accepts it wherever it accepts that.
    Push:
      description: >-
        It has reference or providerReference, of at most 128 bytes. With a state it is a Result. Without one, it makes
        payhub query the operation.
      allOf:
        - {$ref: "#/components/schemas/ResultDetails"}
        - type: object
          properties:
            reference: {type: string, maxLength: 128, description: The operation's reference or shortReference.}
            state: {type: string, enum: [done, rejected, pending, mismatch, returned]}
    QuoteRequest:
      type: object
      required: [kind, party, amount]
      properties:
        kind: {$ref: "#/components/schemas/Kind"}
        party: {$ref: "#/components/schemas/Party"}
        amount: {$ref: "#/components/schemas/Amount"}
        refunds: {$ref: "#/components/schemas/Original"}
        name: {type: string}
        bankCode: {type: string}
        description: {type: string}
        instruction: {$ref: "#/components/schemas/Instruction"}
    Capabilities:
      type: object
      required: [operations]
      properties:
        operations: {type: array, items: {$ref: "#/components/schemas/Kind"}}
        idempotent: {type: boolean, description: "The provider executes a reference at most once, however often it is sent."}
        partyLookup: {type: boolean, description: The adapter serves GET /parties.}
        balance: {type: boolean, description: The adapter serves GET /balance.}
        statement: {type: boolean, description: The adapter serves GET /statement.}
        chargeQuote: {type: boolean, description: The adapter serves POST /quotes.}
        cancel: {type: boolean, description: "The adapter serves POST /operations/{reference}/cancel."}
        noQuery: {type: boolean, description: "The provider has no status query, so the adapter pushes each outcome."}
        resendWithinSeconds:
          type: integer
          description: "With noQuery: for how long the provider surely drops a copy of a request. payhub repeats a lost one in that time."
        submissions: {$ref: "#/components/schemas/SubmissionRules"}
        bankCodes: {type: string, description: "The list that the provider's bank codes come from, such as BIC."}
        requires:
          type: object
          description: >-
            The fields that the provider needs, by the kind of operation: name, bankCode, description, purpose or attributes.KEY.
            payhub rejects a request or a batch that lacks one. A refund needs those of a payout, unless there is the key refund.
          additionalProperties: {type: array, items: {type: string}}
        rules:
          type: object
          description: >-
            The parties and amounts that the provider accepts, by the kind of operation. payhub sends no operation that breaks
            one, except the refund of a whole receipt. An absent or empty list allows everything.
          additionalProperties: {$ref: "#/components/schemas/Rules"}
        issuer:
          type: string
          description: >-
            The provider that assigns references to incoming payments; required to report any. A tenant is credited once for each issuer
            and reference, so the name must never change. Include the account if references are unique only within one.
    Party:
      type: object
      required: [partyIdType, partyIdentifier]
      properties:
        partyIdType: {type: string, enum: [MSISDN, EMAIL, PERSONAL_ID, BUSINESS, DEVICE, ACCOUNT_ID, IBAN, ALIAS]}
        partyIdentifier: {type: string, maxLength: 128}
        partySubIdOrType: {type: string, maxLength: 128}
    Amount:
      type: object
      required: [amount, currency]
      properties:
        amount: {type: string, pattern: '^(0|[1-9][0-9]*)(\.[0-9]+)?$'}
        currency: {type: string, pattern: "^[A-Z]{3}$"}
    Operation:
      type: object
      required: [kind, party, amount, deadline, shortReference]
      properties:
        kind: {$ref: "#/components/schemas/Kind"}
        party: {$ref: "#/components/schemas/Party"}
        amount: {$ref: "#/components/schemas/Amount"}
        deadline: {type: string, format: date-time, description: The adapter must send nothing to its provider after this time.}
        callbackUrl:
          type: string
          description: A POST or PUT to this secret address makes payhub query the operation at once. Its body is ignored.
        shortReference: {$ref: "#/components/schemas/ShortReference"}
        alias:
          type: string
          maxLength: 12
          description: Names a collection. An incoming payment whose account is this alias is that collection's money, and is credited once.
        refunds: {$ref: "#/components/schemas/Original"}
        name: {type: string, description: The party's name.}
        bankCode: {type: string, description: "The party's bank, such as a sort code or a BIC."}
        description: {type: string, description: The text for the party's statement. Shorten it to the provider's limit.}
        instruction: {$ref: "#/components/schemas/Instruction"}
    Instruction:
      type: object
      description: Who pays whom, and why.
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
    Original:
      type: object
      description: The money that a payout returns. The adapter may use its provider's refund, if a query finds that by the reference too.
      required: [amount]
      properties:
        reference: {type: string, description: That of the collection. An incoming payment has none.}
        providerReference: {type: string}
        amount: {$ref: "#/components/schemas/Amount"}
    Result:
      allOf:
        - {$ref: "#/components/schemas/ResultDetails"}
        - type: object
          required: [state]
          properties:
            state:
              type: string
              enum: [done, rejected, pending, none, notSent, mismatch, returned]
              description: |
                done: the money has moved. rejected: no money has moved, and none will. pending: the provider has accepted the
                operation and has not finished it. none: the provider has no such operation; only a query can say that.
                notSent: this request provably did not reach the provider; only the response to a PUT can say that. mismatch: the
                provider reports something else, such as another amount, and an operator has to decide. returned: the money had moved,
                and the provider has undone that in whole or in part.
    ResultDetails:
      type: object
      properties:
        expectedBy:
          type: string
          format: date-time
          description: "With pending: when the provider will have finished, at most 14 days after the sending. payhub does not poll before."
        redirectUrl: {type: string, maxLength: 2048, description: "With a pending collection: the page on which the payer pays."}
        otpRequired: {type: boolean, description: "With a pending collection: the provider waits for the payer's one-time password."}
        payerMessage: {type: string, description: "With either of those: a text for the payer."}
        returnId: {type: string, description: "With returned: the provider's name for the return, which payhub books once."}
        returnCode: {type: string, description: "With returned: the provider's own code for the cause, such as AC04."}
        returnedAmount:
          $ref: "#/components/schemas/Amount"
        halted: {type: boolean, description: "With rejected or notSent: the cause is the tenant's own account at the provider."}
        scope:
          type: string
          enum: [operation, amount, kind, place]
          description: |
            What a failure concerns: this operation, those of at least its amount, those of its kind, or the whole rail. Without a
            scope, halted pauses all payouts until an operator resumes the rail.
        busy: {type: boolean, description: "With notSent: the cause is a rate limit."}
        code: {type: string, description: "Why it was rejected, such as PARTY_NOT_FOUND, INSUFFICIENT_FUNDS or LIMIT_EXCEEDED."}
        reason: {type: string, description: "A sentence for callers and operators, without personal data."}
        providerReference: {type: string, description: "The provider's name for the operation, such as a receipt number."}
        amount:
          $ref: "#/components/schemas/Amount"
          description: "With done: what the provider says that it has moved. If that is not the operation's amount, the result is a mismatch."
        charge: {$ref: "#/components/schemas/Amount"}
    SignedAmount:
      type: object
      required: [amount, currency]
      properties:
        amount: {type: string, pattern: '^-?(0|[1-9][0-9]*)(\.[0-9]+)?$'}
        currency: {type: string, pattern: "^[A-Z]{3}$"}
    Statement:
      type: object
      description: The balances are optional, and go together. The first opening and the last closing of all pages count.
      required: [movements]
      properties:
        movements: {type: array, items: {$ref: "#/components/schemas/Movement"}}
        opening: {$ref: "#/components/schemas/SignedAmount"}
        closing: {$ref: "#/components/schemas/SignedAmount"}
        next: {type: string, description: The cursor of the next page. The last page has none.}
    Movement:
      type: object
      description: Money that has moved. The amount is negative if it has left the account. Failed and pending attempts are left out.
      required: [kind, amount]
      properties:
        kind:
          type: string
          enum: [payment, reversal, charge, interest, transfer]
          description: A transfer is between the tenant's own accounts, such as a top-up of the float.
        reference: {type: string, description: That of the operation. A payment needs this or providerReference.}
        providerReference: {type: string}
        original: {type: string, description: "Either reference of the payment that a reversal undoes, or that a charge is for."}
        amount: {$ref: "#/components/schemas/SignedAmount"}
    PartyResult:
      type: object
      required: [state]
      properties:
        state: {type: string, enum: [done, rejected]}
        name: {type: string}
        code: {type: string, description: "With rejected: PARTY_NOT_FOUND by default."}
        reason: {type: string}
    Validation:
      type: object
      required: [account, amount]
      properties:
        providerReference: {type: string, maxLength: 128, description: "That of the later report, so that both have one transaction id."}
        payer: {$ref: "#/components/schemas/Party"}
        payerName: {type: string}
        account: {type: string, maxLength: 128, description: What the customer typed.}
        amount: {$ref: "#/components/schemas/ValidationAmount"}
    ValidationResult:
      type: object
      required: [valid]
      properties:
        valid: {type: boolean}
        name: {type: string, description: "The holder of a valid account, if the account system has a name."}
        code: {type: string, description: "Why it is not valid, such as ACCOUNT_NOT_FOUND, PARTY_NOT_FOUND or LIMIT_EXCEEDED."}
        reason: {type: string}
    Incoming:
      type: object
      description: It has either payee or account.
      required: [providerReference, payer, amount]
      properties:
        providerReference: {type: string, minLength: 1, maxLength: 128, description: The idempotency key within the rail.}
        payer: {$ref: "#/components/schemas/Party"}
        payerName: {type: string, description: Screening hooks and operators see it.}
        payerBankCode: {type: string, description: A refund goes to this bank.}
        payee: {$ref: "#/components/schemas/Party"}
        account: {type: string, maxLength: 128, description: "What the customer typed. The rail's rules map it to an account."}
        amount: {$ref: "#/components/schemas/Amount"}
        paidAt: {type: string, format: date-time, description: "The provider's own time of the payment, and never that of the report."}
        note: {type: string, maxLength: 256}
    FileResult:
      description: With submission it is a SubmissionResult. Without, it has only members. Each member has a state.
      allOf:
        - {$ref: "#/components/schemas/ResultDetails"}
        - type: object
          properties:
            submission: {type: string, description: The id.}
            state: {type: string, enum: [done, rejected, pending, mismatch]}
            duplicate: {type: boolean}
            members: {type: array, items: {$ref: "#/components/schemas/Push"}}
    FileMovement:
      allOf:
        - {$ref: "#/components/schemas/Movement"}
        - type: object
          properties:
            submission: {type: string, description: "In place of reference: the id of a submission that is debited as one sum."}
            payee: {type: string, description: The account that a debit has paid.}
    Member:
      allOf:
        - {$ref: "#/components/schemas/QuoteRequest"}
        - type: object
          required: [reference, shortReference]
          properties:
            reference: {type: string}
            shortReference: {$ref: "#/components/schemas/ShortReference"}
    Rules:
      type: object
      properties:
        parties:
          type: array
          items: {$ref: "#/components/schemas/PartyRule"}
        amounts:
          type: array
          items: {$ref: "#/components/schemas/AmountRule"}
    PartyRule:
      type: object
      required: [partyIdType]
      properties:
        partyIdType: {type: string}
        pattern: {type: string, description: A regular expression in RE2 syntax that must match the whole identifier.}
        hint: {type: string, description: 'Describes the pattern to callers, and continues "must be".'}
    AmountRule:
      type: object
      required: [currency]
      properties:
        currency: {type: string}
        unit: {type: string, description: "The smallest unit that the provider moves, such as 1 or 0.05."}
        min: {type: string}
        max: {type: string}
    ValidationAmount:
      type: object
      required: [currency]
      properties:
        amount: {type: string, description: "Without it, the account is only looked up."}
        currency: {type: string}
