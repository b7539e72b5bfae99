openapi: 3.1.0
info:
  title: payhub payment API
  version: "1"
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: |
    The channel API of Payment Hub EE. Requests that start something are idempotent per tenant, endpoint and X-CorrelationID: a repeat
    gets the first response, marked with X-Idempotency-Replayed. A null field counts as absent, and unknown fields are passed to the flow.
    A payment's status reflects the responses of the account systems.
servers:
  - url: /
tags:
  - {name: payments, description: "Start payments and get their status"}
  - {name: accounts, description: Identifiers and accounts}
  - {name: operators, description: "Repair of stuck payments; needs the role operator"}
# A client certificate needs no header, and in the mode none no credential is needed.
security:
  - {}
  - bearer: []
  - certificate: []
paths:
  /channel/transfer:
    post:
      operationId: createTransfer
      tags: [payments]
      summary: Start a payment
      description: "The caller's customer pays. Starts the tenant's payment-transfer flow."
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Correlation"
        - $ref: "#/components/parameters/Callback"
        - $ref: "#/components/parameters/Payee"
        - $ref: "#/components/parameters/Batch"
        - $ref: "#/components/parameters/Institution"
        - $ref: "#/components/parameters/Program"
        - $ref: "#/components/parameters/Signature"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/TransferRequest"}
            example:
              payer: {partyIdInfo: {partyIdType: MSISDN, partyIdentifier: "27710101999"}}
              payee: {partyIdInfo: {partyIdType: MSISDN, partyIdentifier: "27713803912"}}
              amount: {amount: "10.50", currency: USD}
      responses:
        "200":
          description: "Accepted and durably stored. A repeated request gets the same response."
          headers:
            X-Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
            Warning: {$ref: "#/components/headers/Warning"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Created"}
              example: {transactionId: b0a19ee0-658a-50dc-a248-6862c6c20576}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/transfer/{transactionId}/refund:
    post:
      operationId: refundTransfer
      tags: [payments]
      summary: Refund a payment
      description: "The caller is the payee's tenant. The refund is a separate payment in the other direction, for all or part of the amount, and has that payment's status. Each key makes another refund, which is ABORTED if it exceeds what is left of the payment. For an incoming scheme payment, use the scheme's transfer id."
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Correlation"
        - $ref: "#/components/parameters/Callback"
        - $ref: "#/components/parameters/Batch"
        - $ref: "#/components/parameters/Institution"
        - $ref: "#/components/parameters/Program"
        - $ref: "#/components/parameters/Signature"
        - name: transactionId
          in: path
          required: true
          schema: {type: string}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/RefundRequest"}
            example: {amount: {amount: "4.00", currency: USD}, reason: "one of the two was broken"}
      responses:
        "200":
          description: "Accepted and durably stored. A repeated request gets the same response."
          headers:
            X-Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Created"}
              example: {transactionId: b0a19ee0-658a-50dc-a248-6862c6c20576}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/transfer/{transactionId}/consent:
    post:
      operationId: consentTransfer
      tags: [payments]
      summary: Accept a payment's exchange rate
      description: "For a payment with confirm, once its status shows a confirmation, or with payerCurrency, once it shows an exchange. No money moves without this consent. The first decision is final: repeating it succeeds, and a different one gets 409."
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Signature"
        - name: transactionId
          in: path
          required: true
          schema: {type: string}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ConsentRequest"}
            example: {accept: true}
      responses:
        "200":
          description: "The flow has received the decision."
          headers:
            X-Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Acted"}
              example: {outcome: correlated}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/transactionRequest:
    post:
      operationId: requestTransaction
      tags: [payments]
      summary: Send a request to pay
      description: "The caller is the payee's tenant. No money moves before the payer accepts; the status is then that of the resulting payment."
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Correlation"
        - $ref: "#/components/parameters/Callback"
        - $ref: "#/components/parameters/Batch"
        - $ref: "#/components/parameters/Institution"
        - $ref: "#/components/parameters/Program"
        - $ref: "#/components/parameters/Signature"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/TransferRequest"}
            example:
              payer: {partyIdInfo: {partyIdType: MSISDN, partyIdentifier: "27710101999"}}
              payee: {partyIdInfo: {partyIdType: MSISDN, partyIdentifier: "27713803912"}}
              amount: {amount: "10.50", currency: USD}
      responses:
        "200":
          description: "Accepted and durably stored. A repeated request gets the same response."
          headers:
            X-Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
            Warning: {$ref: "#/components/headers/Warning"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Created"}
              example: {transactionId: b0a19ee0-658a-50dc-a248-6862c6c20576}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/transactionRequest/{transactionId}/consent:
    post:
      operationId: consent
      tags: [payments]
      summary: Accept or decline a request to pay
      description: "The caller is the payer's tenant. The first decision is final: repeating it succeeds, and a different one gets 409."
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Signature"
        - name: transactionId
          in: path
          required: true
          schema: {type: string}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ConsentRequest"}
            example: {accept: true}
      responses:
        "200":
          description: "The flow has received the decision."
          headers:
            X-Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Acted"}
              example: {outcome: correlated}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/transactionRequest/{transactionId}/authorization:
    post:
      operationId: consentByPassword
      tags: [payments]
      summary: Submit a payer's one-time password
      description: "For a request to pay with authenticationType OTP. Call it while GET /channel/transfer/{transactionId} shows authorization."
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Signature"
        - name: transactionId
          in: path
          required: true
          schema: {type: string}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AuthorizationRequest"}
            example: {response: ENTERED, otp: "123456"}
      responses:
        "200":
          description: Forwarded to the payer's institution.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Acted"}
              example: {outcome: correlated}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/collection/{transactionId}/otp:
    post:
      operationId: consentToCollection
      tags: [payments]
      summary: Submit the one-time password of a collection
      description: "Call it while GET /channel/transfer/{transactionId} shows a nextAction of the type otp. payhub does not store the password."
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Signature"
        - name: transactionId
          in: path
          required: true
          schema: {type: string}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [otp], properties: {otp: {type: string, minLength: 1, maxLength: 32}}}
            example: {otp: "123456"}
      responses:
        "200":
          description: The payment. If it has a nextAction, the payer must act again.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Transfer"}
              example: {clientRefId: "", completedTimestamp: null, transactionId: b0a19ee0-658a-50dc-a248-6862c6c20576, transferId: b0a19ee0-658a-50dc-a248-6862c6c20576, transferState: RECEIVED}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/collection:
    post:
      operationId: collect
      tags: [payments]
      summary: Collect money into an account
      description: "Collects from a customer's mobile wallet into an account of the tenant. The flow's id may contain {scheme} and {ams}."
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Correlation"
        - $ref: "#/components/parameters/Callback"
        - $ref: "#/components/parameters/Scheme"
        - $ref: "#/components/parameters/Batch"
        - $ref: "#/components/parameters/Institution"
        - $ref: "#/components/parameters/Program"
        - $ref: "#/components/parameters/Signature"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/CollectionRequest"}
            example:
              payer: [{key: MSISDN, value: "27710101999"}, {key: ACCOUNTID, value: "L-000012"}]
              amount: {amount: "10.50", currency: USD}
      responses:
        "200":
          description: "Accepted and durably stored. A repeated request gets the same response."
          headers:
            X-Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
            Warning: {$ref: "#/components/headers/Warning"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Created"}
              example: {transactionId: b0a19ee0-658a-50dc-a248-6862c6c20576}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/gsma/transfer:
    post:
      operationId: gsmaTransfer
      tags: [payments]
      summary: Start a payment (GSMA format)
      description: "Validation errors are reported in the order missing, malformed, not above zero, same parties."
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Correlation"
        - $ref: "#/components/parameters/Callback"
        - $ref: "#/components/parameters/Payee"
        - $ref: "#/components/parameters/Batch"
        - $ref: "#/components/parameters/Institution"
        - $ref: "#/components/parameters/Program"
        - $ref: "#/components/parameters/Signature"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/GSMATransaction"}
            example:
              amount: "10.50"
              currency: USD
              type: transfer
              debitParty: [{key: msisdn, value: "27710101999"}]
              creditParty: [{key: msisdn, value: "27713803912"}]
      responses:
        "200":
          description: "Accepted and durably stored. A repeated request gets the same response."
          headers:
            X-Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Created"}
              example: {transactionId: b0a19ee0-658a-50dc-a248-6862c6c20576}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/gsma/deposit:
    post:
      operationId: gsmaDeposit
      tags: [payments]
      summary: Deposit to a customer (GSMA format)
      description: "GET /channel/transfer with the serverCorrelationId returns its status."
      parameters:
        - {name: X-Payment-Scheme, in: header, description: The rail that collects the money., schema: {type: string}}
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Correlation"
        - $ref: "#/components/parameters/Callback"
        - $ref: "#/components/parameters/Batch"
        - $ref: "#/components/parameters/Institution"
        - $ref: "#/components/parameters/Program"
        - $ref: "#/components/parameters/Signature"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/GSMATransaction"}
            example:
              amount: "10.50"
              currency: USD
              type: deposit
              debitParty: [{key: msisdn, value: "27710101999"}]
              creditParty: [{key: msisdn, value: "27713803912"}]
      responses:
        "200":
          description: "Accepted and durably stored. A repeated request gets the same response."
          headers:
            X-Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Pending"}
              example: {serverCorrelationId: b0a19ee0-658a-50dc-a248-6862c6c20576, status: pending, notificationMethod: polling, objectReference: b0a19ee0-658a-50dc-a248-6862c6c20576, pollLimit: 100}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/gsma/transaction:
    post:
      operationId: gsmaTransaction
      tags: [payments]
      summary: Start a transaction by type (Payment Hub EE's GSMA format)
      description: "The flow's id may contain {subType}, {type} and {amsName}."
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Correlation"
        - $ref: "#/components/parameters/Callback"
        - $ref: "#/components/parameters/AMSName"
        - $ref: "#/components/parameters/Holder"
        - $ref: "#/components/parameters/Payee"
        - $ref: "#/components/parameters/Batch"
        - $ref: "#/components/parameters/Institution"
        - $ref: "#/components/parameters/Program"
        - $ref: "#/components/parameters/Signature"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/GSMATransfer"}
            example:
              amount: "10.50"
              currency: USD
              type: transfer
              subType: inbound
              payer: [{partyIdType: MSISDN, partyIdIdentifier: "27710101999"}]
              payee: [{partyIdType: MSISDN, partyIdIdentifier: "27713803912"}]
      responses:
        "200":
          description: "Accepted and durably stored. A repeated request gets the same response."
          headers:
            X-Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Created"}
              example: {transactionId: b0a19ee0-658a-50dc-a248-6862c6c20576}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /batchtransactions:
    post:
      operationId: createBatch
      tags: [payments]
      summary: Pay a batch file
      description: |
        The whole file is validated first. If it has an error, nothing is paid, and every error is listed with its line and column. Each
        row is paid once. Two rows with the same payee and amount are two payments; a duplicate request_id is an error.
        X-CallbackURL is called when 20, 40, 60, 80 and 100 percent of the payments have ended.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Correlation"
        - $ref: "#/components/parameters/Callback"
        - $ref: "#/components/parameters/Payee"
        - $ref: "#/components/parameters/Institution"
        - $ref: "#/components/parameters/Program"
        - $ref: "#/components/parameters/Signature"
        - name: Type
          in: header
          description: csv or xlsx for a file in a form, raw for a JSON array. It may be left out.
          schema: {type: string, enum: [csv, xlsx, raw]}
        - name: filename
          in: header
          description: "The file's name; default is the name in the form."
          schema: {type: string, maxLength: 128}
        - name: Purpose
          in: header
          schema: {type: string, maxLength: 128}
        - {name: executeAt, in: query, schema: {type: string, format: date-time}, description: "When the batch starts, at most 31 days ahead."}
      requestBody:
        required: true
        content:
          multipart/form-data:
            schema:
              type: object
              required: [data]
              properties:
                data:
                  type: string
                  format: binary
                  description: |
                    A CSV file or an xlsx workbook. Its header names the columns: request_id, payer_identifier_type,
                    payer_identifier, payee_identifier_type, payee_identifier, amount, currency, and optionally id, payment_mode, note, payee_dfsp_id,
                    bank_code, payee_name, payer_name.
          application/json:
            schema:
              type: array
              minItems: 1
              items: {$ref: "#/components/schemas/BatchRow"}
            example:
              - {requestId: "1", debitParty: [{key: msisdn, value: "27710101999"}], creditParty: [{key: msisdn, value: "27713803912"}], amount: "10.50", currency: USD}
      responses:
        "202":
          description: "Accepted and durably stored. A repeated upload gets the same response."
          headers:
            X-Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema:
                type: object
                required: [PollingPath, SuggestedCallbackSeconds]
                properties:
                  PollingPath: {type: string, description: "The path to poll for progress. It ends with the batch's id."}
                  SuggestedCallbackSeconds: {type: string}
                  possibleDuplicateOf: {type: string, description: The id of a recent batch with some of the same rows.}
                  duplicateRows: {type: integer, description: The rows that recent batches have paid or may still pay.}
                  held: {type: boolean, description: The batch is paid only if an operator approves it.}
                  warnings: {type: array, items: {type: string}, description: What was ignored or assumed when the file was read.}
              example: {PollingPath: /batch/Summary/b0a19ee0-658a-50dc-a248-6862c6c20576, SuggestedCallbackSeconds: "120"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /batchtransactions/{batchId}/retry:
    post:
      operationId: retryBatch
      tags: [payments]
      summary: Pay failed rows again, as a new batch
      description: A failed row is retried once. If it fails again, retry the new batch.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Correlation"
        - {name: batchId, in: path, required: true, schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/BatchRetry"}
            example: {rows: [{row: 10, payeeId: "27713803912"}]}
      responses:
        "202":
          description: The new batch is stored.
          content:
            application/json:
              schema:
                type: object
                properties:
                  PollingPath: {type: string}
                  SuggestedCallbackSeconds: {type: string}
                  heldBatchId: {type: string, description: A draft with the rows that equal those of other batches. Operators decide it.}
              example: {PollingPath: /batch/Summary/b0a19ee0-658a-50dc-a248-6862c6c20576, SuggestedCallbackSeconds: "120"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /batch/Summary/{batchId}:
    get:
      operationId: showBatch
      tags: [payments]
      summary: Get a batch's progress
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - name: batchId
          in: path
          required: true
          schema: {type: string}
      responses:
        "200":
          description: "Read from the engine. While the batch runs, the counts advance every hundred rows."
          content:
            application/json:
              schema: {$ref: "#/components/schemas/BatchSummary"}
              example:
                {batchId: b0a19ee0-658a-50dc-a248-6862c6c20576, requestId: c-1, correlationId: c-1, status: IN_PROGRESS, file: wages.csv, purpose: wages, registeringInstitutionId: "",
                programId: "", payerFsp: greenbank, createdAt: 1797704886245, total: 300, successful: 199, failed: 1, inDoubt: 0, ongoing: 100, cancelled: 0, successPercentage: 66,
                failPercentage: 0, currency: USD, totalAmount: "33.00", successfulAmount: "21.89", failedAmount: "0.10", pendingAmount: "11.01",
                amounts: [{currency: USD, totalAmount: "33.00", successfulAmount: "21.89", failedAmount: "0.10", pendingAmount: "11.01"}]}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/partyRegistration:
    post:
      operationId: registerParty
      tags: [accounts]
      summary: Register an identifier of an account
      description: "X-CallbackURL is not supported here."
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Correlation"
        - $ref: "#/components/parameters/Institution"
        - $ref: "#/components/parameters/Signature"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/RegistrationRequest"}
            example:
              accountId: "000012"
              idType: MSISDN
              idValue: "27713803912"
      responses:
        "200":
          description: "Accepted and durably stored. A repeated request gets the same response."
          headers:
            X-Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Created"}
              example: {transactionId: b0a19ee0-658a-50dc-a248-6862c6c20576}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/partyRegistration/bulk:
    post:
      operationId: registerParties
      tags: [accounts]
      summary: Register identifiers of many accounts at once
      description: "Over a Mojaloop scheme. GET /channel/partyRegistration/{transactionId} returns each party's result. X-CallbackURL is not supported here."
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Correlation"
        - $ref: "#/components/parameters/Institution"
        - $ref: "#/components/parameters/Signature"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/BulkRegistrationRequest"}
            example:
              parties:
                - {accountId: "000012", idType: MSISDN, idValue: "27713803912"}
                - {accountId: "000013", idType: ALIAS, idValue: bakery}
      responses:
        "200":
          description: "Accepted and durably stored. A repeated request gets the same response."
          headers:
            X-Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Created"}
              example: {transactionId: b0a19ee0-658a-50dc-a248-6862c6c20576}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/partyRegistration/removal:
    post:
      operationId: removeParty
      tags: [accounts]
      summary: Deregister an identifier
      description: "Over a Mojaloop scheme, which then no longer routes the identifier to this tenant. X-CallbackURL is not supported here."
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Correlation"
        - $ref: "#/components/parameters/Institution"
        - $ref: "#/components/parameters/Signature"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/PartyRequest"}
            example:
              idType: MSISDN
              idValue: "27713803912"
      responses:
        "200":
          description: "Accepted and durably stored. A repeated request gets the same response."
          headers:
            X-Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Created"}
              example: {transactionId: b0a19ee0-658a-50dc-a248-6862c6c20576}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/partyRegistration/holder:
    post:
      operationId: findHolder
      tags: [accounts]
      summary: Look up the institution that holds an identifier
      description: "Over a Mojaloop scheme. GET /channel/partyRegistration/{transactionId} returns the result. The scheme's callbacks for one identifier cannot be distinguished, so wait until its registration or removal has ended. X-CallbackURL is not supported here."
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Correlation"
        - $ref: "#/components/parameters/Institution"
        - $ref: "#/components/parameters/Signature"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/PartyRequest"}
            example:
              idType: MSISDN
              idValue: "27713803912"
      responses:
        "200":
          description: "Accepted and durably stored. A repeated request gets the same response."
          headers:
            X-Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Created"}
              example: {transactionId: b0a19ee0-658a-50dc-a248-6862c6c20576}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/partyRegistration/{transactionId}:
    get:
      operationId: showRegistration
      tags: [accounts]
      summary: Get the status of a registration, removal or holder lookup
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Prefer"
        - name: transactionId
          in: path
          required: true
          schema: {type: string}
      responses:
        "200":
          description: Right after the 200 of its POST it is never 404.
          headers:
            Preference-Applied: {$ref: "#/components/headers/Waits"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Registration"}
              example:
                {transactionId: b0a19ee0-658a-50dc-a248-6862c6c20576, registrationState: DONE, parties: [{idType: MSISDN, idValue: "27713803912", registrationState: DONE},
                {idType: ALIAS, idValue: bakery, registrationState: REJECTED, errorInformation: {errorCode: PayeeNotFound, errorDescription: the identifier leads to another account}}]}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /accounts/validate/{idName}/{idVal}:
    post:
      operationId: validateAccount
      tags: [accounts]
      summary: Validate an account
      description: "The tenant's flow for account-validation queries its account system. X-CallbackURL is not supported. The header amsUrl is never called: it is rejected, or at a tenant with paymentHubEE it passes the request to the validator of amsName."
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Correlation"
        - $ref: "#/components/parameters/IDName"
        - $ref: "#/components/parameters/IDVal"
        - $ref: "#/components/parameters/Holder"
        - $ref: "#/components/parameters/Signature"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ValidationRequest"}
            example:
              secondaryIdentifier: {key: msisdn, value: "27713803912"}
              customData: [{key: amount, value: "10.50"}, {key: currency, value: USD}]
      responses:
        "200":
          description: "Accepted and durably stored. A repeated request gets the same response."
          headers:
            X-Idempotency-Replayed: {$ref: "#/components/headers/Replayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Validated"}
              example: {transactionId: b0a19ee0-658a-50dc-a248-6862c6c20576, accountHoldingInstitutionId: bluebank, amount: "10.50", currency: USD, msisdn: "27713803912", reconciled: true, amsName: ledger}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/transfer/{transactionId}:
    get:
      operationId: showTransfer
      tags: [payments]
      summary: Get a payment's status by transaction id
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Prefer"
        - name: transactionId
          in: path
          required: true
          schema: {type: string}
      responses:
        "200":
          description: The payment. Right after the 200 of its creation it is never 404.
          headers:
            Preference-Applied: {$ref: "#/components/headers/Waits"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Transfer"}
              example: {clientRefId: ref-7, completedTimestamp: "2026-01-02T03:04:05.006Z", transactionId: b0a19ee0-658a-50dc-a248-6862c6c20576, transferId: b0a19ee0-658a-50dc-a248-6862c6c20576, transferState: COMMITTED}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/txnState/{correlationId}:
    get:
      operationId: txnState
      tags: [payments]
      summary: Get a payment's status by correlation id
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Prefer"
        - name: correlationId
          in: path
          required: true
          schema: {type: string, maxLength: 128}
        - name: requestType
          in: header
          description: What the id was used for; also as a query parameter. `transfers` also finds a refund if no transfer has the id.
          schema: {type: string, enum: [transfers, refunds, transactionsReq], default: transfers}
        - name: requestType
          in: query
          schema: {type: string, enum: [transfers, refunds, transactionsReq], default: transfers}
      responses:
        "200":
          description: The payment.
          headers:
            Preference-Applied: {$ref: "#/components/headers/Waits"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/TxnState"}
              example: {transactionId: b0a19ee0-658a-50dc-a248-6862c6c20576, transferState: RESERVED, errorInformation: {errorCode: IN_DOUBT, errorDescription: "it is not known whether the payee is credited"}}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/transaction/{id}/resolve:
    post:
      operationId: resolveTransaction
      tags: [operators]
      summary: Decide a payment in doubt
      description: "With the field operator, resolves an unknown outcome in a built-in flow (message operator-decision). Otherwise the body becomes variables of the waiting Payment Hub EE flow (message operator-manual-recovery, correlated by the id)."
      parameters:
        - name: id
          in: path
          required: true
          description: The transactionId.
          schema: {type: string, maxLength: 128}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Resolution"}
            example: {operator: {operation: credit, decision: done, reference: "4711", reason: seen in the ledger, by: maria}}
      responses:
        "200":
          description: "Completed."
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Acted"}
              example: {outcome: correlated, actionId: 3f1c0c8e-5d0a-4b6c-9a51-0d3b0e0b6a11}
        "202": {$ref: "#/components/responses/Ordered"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/job/resolve:
    post:
      operationId: resolveJob
      tags: [operators]
      summary: Retry a job
      description: "Sets the variables, gives the job new retries and resolves its incident. It may be repeated."
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Incident"}
            example: {incident: {key: "2251799813685301", jobKey: "2251799813685290", elementInstanceKey: "2251799813685289", newRetries: 3}, variables: {}}
      responses:
        "200":
          description: "Completed."
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Acted"}
              example: {outcome: resolved, actionId: 3f1c0c8e-5d0a-4b6c-9a51-0d3b0e0b6a11}
        "202": {$ref: "#/components/responses/Ordered"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/workflow/resolve:
    post:
      operationId: resolveWorkflow
      tags: [operators]
      summary: Resolve an incident without a job
      description: "Sets the variables and resolves the incident. It may be repeated."
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Incident"}
            example: {incident: {key: "2251799813685301", elementInstanceKey: "2251799813685289"}, variables: {amount: {amount: "1.00", currency: USD}}}
      responses:
        "200":
          description: "Completed."
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Acted"}
              example: {outcome: resolved, actionId: 3f1c0c8e-5d0a-4b6c-9a51-0d3b0e0b6a11}
        "202": {$ref: "#/components/responses/Ordered"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
  /channel/workflow/{key}/cancel:
    post:
      operationId: cancelWorkflow
      tags: [operators]
      summary: Cancel an instance
      description: "Cancelling reverses no posting. The settlement completes or unwinds a payment with legs. Any other payment that may have moved money becomes IN_DOUBT."
      parameters:
        - name: key
          in: path
          required: true
          description: Key of the process instance.
          schema: {type: string, maxLength: 128}
      responses:
        "200":
          description: "Completed."
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Acted"}
              example: {outcome: cancelled, actionId: 3f1c0c8e-5d0a-4b6c-9a51-0d3b0e0b6a11}
        "202": {$ref: "#/components/responses/Ordered"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/TryAgain"}
        "500": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/TryAgain"}
        "504": {$ref: "#/components/responses/Problem"}
components:
  securitySchemes:
    bearer: {type: http, scheme: bearer, description: An OIDC access token or an API key. An invalid one gets 401 and a missing role 403.}
    certificate: {type: mutualTLS}
  parameters:
    Prefer:
      name: Prefer
      in: header
      description: "wait=N: respond when the payment has ended, or after N seconds (at most 8) with its current status (RFC 7240). Use it instead of polling."
      schema: {type: string}
      example: wait=5
    Tenant:
      name: Platform-TenantId
      in: header
      required: true
      description: "The tenant. X-Platform-TenantId is also accepted."
      schema: {type: string, pattern: "^[A-Za-z0-9_.-]{1,31}$"}
    Correlation:
      name: X-CorrelationID
      in: header
      required: true
      description: "The caller's id of the request, and the idempotency key. X-Correlation-ID and X-Client-Correlation-ID are also accepted."
      schema: {type: string, minLength: 1, maxLength: 128}
    Callback:
      name: X-CallbackURL
      in: header
      description: "The URL to call when the payment is final or in doubt. It must use https and a public address, unless the tenant allows private networks. X-Callback-URL is also accepted."
      schema: {type: string, format: uri, maxLength: 2048}
    Payee:
      name: X-PayeeDFSP-ID
      in: header
      description: The payee's institution, when the body does not name it.
      schema: {type: string, maxLength: 128}
    Batch:
      name: X-BatchID
      in: header
      description: The batch that this belongs to.
      schema: {type: string, maxLength: 128}
    Institution:
      name: X-Registering-Institution-ID
      in: header
      description: The government entity that pays.
      schema: {type: string, maxLength: 128}
    Program:
      name: X-Program-ID
      in: header
      description: The programme that is paid for.
      schema: {type: string, maxLength: 128}
    Scheme:
      name: X-Payment-Scheme
      in: header
      description: The scheme that collects, or the id of a rail of the tenant.
      schema: {type: string, pattern: "^[A-Za-z0-9_-]{1,32}$", default: mpesa}
    AMSName:
      name: amsName
      in: header
      description: The account system, where the flow's name depends on it.
      schema: {type: string, pattern: "^[A-Za-z0-9_-]{1,32}$"}
    Holder:
      name: accountHoldingInstitutionId
      in: header
      description: Another spelling of Platform-TenantId.
      schema: {type: string}
    IDName:
      name: idName
      in: path
      required: true
      description: The kind of the identifier, such as msisdn or accountid.
      schema: {type: string}
    IDVal:
      name: idVal
      in: path
      required: true
      description: The identifier.
      schema: {type: string, maxLength: 128}
    Signature:
      name: X-SIGNATURE
      in: header
      description: The request's signature, when the tenant's callers sign (phee-v1 or a detached JWS, see docs/guides/integrate/accept-and-send.md).
      schema: {type: string}
  headers:
    Waits:
      description: The maximum wait that was applied; present only if the request has Prefer.
      schema: {type: string}
    Replayed:
      description: "true if this is the response to an earlier request with the same idempotency key."
      schema: {type: string, enum: ["true"]}
    Warning:
      description: "Names the fields that only a flow may read, or the consent that a collection waits for."
      schema: {type: string}
  responses:
    Problem:
      description: The error, its location and a hint.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Problem"}
    Ordered:
      description: "Accepted and durably stored, but not completed. If it needs approval, a second operator calls POST /api/v1/actions/{id}/approve."
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Acted"}
          example: {outcome: waiting, actionId: 3f1c0c8e-5d0a-4b6c-9a51-0d3b0e0b6a11}
    TryAgain:
      description: The same request may be repeated with the same X-CorrelationID.
      headers:
        Retry-After:
          description: Seconds.
          schema: {type: integer}
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Problem"}
  schemas:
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
              address: {type: object, description: "street, building, postCode, town, region and country", additionalProperties: {type: string}}
    BatchRow:
      type: object
      required: [requestId, debitParty, creditParty, amount, currency]
      properties:
        requestId: {type: string, minLength: 1, maxLength: 128, description: The caller's own id of the payment. No other row has it.}
        debitParty: {type: array, minItems: 1, description: "The payer. Only the first entry is used.", items: {type: object, required: [key, value], properties: {key: {type: string}, value: {type: string}}}}
        creditParty: {type: array, minItems: 1, description: "The payee. Only the first entry is used.", items: {type: object, required: [key, value], properties: {key: {type: string}, value: {type: string}}}}
        bankCode: {type: string, maxLength: 35, description: The payee's bank on a rail.}
        payeeName: {type: string}
        payerName: {type: string}
        payeeDfspId: {type: string, description: "The payee's institution; else X-PayeeDFSP-ID, else the tenant's default."}
        paymentMode: {type: string, description: "closedloop between tenants of this hub, mojaloop over the scheme: how the tenant pays. It may be left out."}
        amount: {type: string, description: Decimal.}
        currency: {type: string, description: ISO 4217.}
        descriptionText: {type: string, maxLength: 256}
    BatchSummary:
      type: object
      required: [batchId, correlationId, status, total, successful, failed, inDoubt, ongoing, cancelled, successPercentage, failPercentage, createdAt, amounts]
      properties:
        batchId: {type: string}
        requestId: {type: string, description: The same as correlationId.}
        correlationId: {type: string, description: The caller's own id.}
        status: {type: string, enum: [IN_PROGRESS, COMPLETED, CANCELLED, HELD], description: "COMPLETED: every payment has a final status."}
        executeAt: {type: integer, description: "when the first row may start, in ms since 1970"}
        draft: {type: boolean, description: "an operator has prepared the batch, so it needs a second user"}
        createdBy: {type: string}
        retryOf: {type: string, description: "the batch in which the rows have failed"}
        rowsAtRisk: {type: integer, description: "the rows of a retry whose payees may get more than is owed"}
        possibleDuplicateOf: {type: string, description: The id of a recent batch with some of the same rows.}
        duplicateRows: {type: integer, description: The rows that recent batches have paid or may still pay.}
        file: {type: string}
        purpose: {type: string}
        registeringInstitutionId: {type: string}
        programId: {type: string}
        payerFsp: {type: string}
        createdAt: {type: integer, description: ms since 1970 UTC}
        total: {type: integer, description: Payments in the file; the sum of the six that follow.}
        successful: {type: integer}
        failed: {type: integer}
        inDoubt: {type: integer, description: "Payments whose outcome is unknown."}
        ongoing: {type: integer, description: "In progress or not started yet."}
        cancelled: {type: integer, description: "Never to be started, because the batch was cancelled."}
        skipped: {type: integer, description: Duplicates and other rows that the approver has left out. The percentages are of the other rows.}
        returned: {type: integer, description: "the successful payments that have come back, in whole or part"}
        refunded: {type: integer, description: "the successful payments that were refunded, in whole or part"}
        blocked: {type: integer, description: "the ongoing payments that cannot start, because 1,000 earlier ones wait for their place or an operator"}
        notStopped: {type: integer, description: "the payments of a cancelled batch that are paid or may still be; it is IN_PROGRESS until they have ended"}
        successPercentage: {type: integer}
        failPercentage: {type: integer}
        currency: {type: string, description: "This and the other amounts are present if the file has one currency."}
        totalAmount: {type: string}
        successfulAmount: {type: string}
        failedAmount: {type: string}
        skippedAmount: {type: string}
        returnedAmount: {type: string}
        refundedAmount: {type: string}
        pendingAmount: {type: string}
        amounts: {type: array, items: {$ref: "#/components/schemas/BatchSums"}}
    BatchSums:
      type: object
      required: [currency, totalAmount, successfulAmount, failedAmount, pendingAmount]
      properties:
        currency: {type: string}
        totalAmount: {type: string}
        successfulAmount: {type: string}
        failedAmount: {type: string}
        skippedAmount: {type: string}
        returnedAmount: {type: string}
        refundedAmount: {type: string}
        pendingAmount: {type: string, description: All the rest.}
    TransferRequest:
      type: object
      required: [payer, payee, amount]
      properties:
        clientRefId: {type: string, maxLength: 128}
        payer: {$ref: "#/components/schemas/Party"}
        payee: {$ref: "#/components/schemas/Party"}
        amountType: {type: string, enum: [SEND, RECEIVE, ""]}
        amount: {$ref: "#/components/schemas/RequestAmount"}
        transactionType: {$ref: "#/components/schemas/TransactionType"}
        note: {type: string, maxLength: 256}
        purpose: {type: string, description: A code such as SALA. Rails and hooks get it.}
        expiresAt: {type: string, format: date-time, description: A payment that is still unsent at this time is given up.}
        expiration: {type: string, description: "RFC 3339; UTC if it has no zone. A request that arrives later is rejected (TransferExpired). One that was accepted in time continues."}
        geoCode:
          type: object
          description: Decimal degrees.
          required: [latitude, longitude]
          properties:
            latitude: {type: string}
            longitude: {type: string}
        extensionList:
          type: object
          properties:
            extension:
              type: array
              maxItems: 16
              items: {type: object, required: [key], properties: {key: {type: string, minLength: 1, maxLength: 32}, value: {type: string, maxLength: 128}}}
        customData: {$ref: "#/components/schemas/CustomData"}
        confirm:
          type: boolean
          description: "Stop after the lookup and quote, and go on only with the payer's consent. Nothing is held meanwhile."
        payerCurrency:
          type: string
          description: "The currency of the payer's account, if it differs from the amount's. The hub then requests a rate from the Mojaloop scheme, and the payment waits until the rate is accepted."
          pattern: '^([A-Z]{3})?$'
        authenticationType:
          type: string
          description: For a request to pay over a Mojaloop scheme. OTP lets the payer approve with a one-time password at the payee's device.
          enum: [OTP, ""]
    Party:
      type: object
      required: [partyIdInfo]
      properties:
        name: {type: string}
        bankCode: {type: string, maxLength: 35, description: The party's bank on a rail.}
        partyIdInfo:
          type: object
          required: [partyIdType, partyIdentifier]
          properties:
            partyIdType: {type: string, enum: [MSISDN, EMAIL, PERSONAL_ID, BUSINESS, DEVICE, ACCOUNT_ID, IBAN, ALIAS]}
            partyIdentifier: {type: string, minLength: 1, maxLength: 128}
            partySubIdOrType: {type: string, maxLength: 128}
            fspId: {type: string, maxLength: 64, description: "The party's institution. For a payout it is the id of a rail of the tenant."}
    Amount:
      type: object
      required: [amount, currency]
      properties:
        amount:
          type: string
          description: A positive decimal, with at most as many decimal places as the currency has.
          pattern: '^(0|[1-9][0-9]*)(\.[0-9]+)?$'
        currency: {type: string, pattern: "^[A-Z]{3}$"}
    RequestAmount:
      type: object
      required: [amount, currency]
      properties:
        amount:
          type: [string, number]
          description: A positive decimal, with at most as many decimal places as the currency has. A number is read from its digits.
          pattern: '^(0|[1-9][0-9]*)(\.[0-9]+)?$'
        currency: {type: string, pattern: "^[A-Z]{3}$"}
    CustomData:
      type: array
      maxItems: 32
      items:
        type: object
        required: [key]
        properties:
          key: {type: string, minLength: 1, maxLength: 128}
          value: {}
    TransactionType:
      type: object
      properties:
        scenario: {type: string, maxLength: 64}
        subScenario: {type: string, maxLength: 64}
        initiator: {type: string, maxLength: 64}
        initiatorType: {type: string, maxLength: 64}
        balanceOfPayments: {type: string, maxLength: 64}
        refundInfo:
          type: object
          description: "Passed on to the flow. Use /refund to refund a payment."
          properties:
            originalTransactionId: {type: string, maxLength: 128}
            refundReason: {type: string, maxLength: 256}
    Identifier:
      type: object
      required: [key, value]
      properties:
        key: {type: string, minLength: 1}
        value: {type: string, minLength: 1, maxLength: 128}
    RefundRequest:
      type: object
      description: Without `amount` the whole payment is refunded, and an unknown field is rejected.
      properties:
        amount: {$ref: "#/components/schemas/RequestAmount"}
        reason: {type: string, maxLength: 256, description: "a human-readable reason"}
        returnFees: {type: boolean, description: "also returns the payment's fee legs, in full; one refund of a payment can do so"}
    ConsentRequest:
      type: object
      required: [accept]
      properties:
        accept: {type: boolean, description: "true when the payer agrees"}
    CollectionRequest:
      type: object
      required: [payer, amount]
      properties:
        clientRefId: {type: string, maxLength: 128}
        confirm: {type: boolean, description: "On a rail: stop at the quote until the caller consents."}
        payerDetails: {type: object, description: "For a rail that needs them.", properties: {name: {type: string}, bankCode: {type: string, maxLength: 35}}}
        payer:
          type: array
          description: MSISDN, and one of ACCOUNTID and FOUNDATIONALID. On a rail, any other partyIdType, such as EMAIL, can replace MSISDN.
          minItems: 2
          maxItems: 2
          items: {$ref: "#/components/schemas/Identifier"}
        amount: {$ref: "#/components/schemas/RequestAmount"}
        transactionType: {$ref: "#/components/schemas/TransactionType"}
        customData: {$ref: "#/components/schemas/CustomData"}
    GSMATransaction:
      type: object
      description: Further fields (kyc, fees, internationalTransferInformation …) are handed to the flow.
      required: [amount, currency, type, debitParty, creditParty]
      properties:
        amount: {type: string, pattern: '^(0|[1-9][0-9]*)(\.[0-9]+)?$'}
        currency: {type: string, pattern: "^[A-Z]{3}$"}
        type: {type: string, pattern: "^[A-Za-z0-9_-]{1,32}$"}
        subType: {type: string, pattern: "^[A-Za-z0-9_-]{0,32}$"}
        requestingOrganisationTransactionReference: {type: string, maxLength: 128}
        descriptionText: {type: string, maxLength: 256}
        requestDate: {type: string, maxLength: 64}
        debitParty: {type: array, minItems: 1, items: {$ref: "#/components/schemas/Identifier"}}
        creditParty: {type: array, minItems: 1, items: {$ref: "#/components/schemas/Identifier"}}
        customData: {$ref: "#/components/schemas/CustomData"}
    GSMATransfer:
      type: object
      required: [amount, currency, type, subType, payer, payee]
      properties:
        amount: {type: string, pattern: '^(0|[1-9][0-9]*)(\.[0-9]+)?$'}
        currency: {type: string, pattern: "^[A-Z]{3}$"}
        type: {type: string, pattern: "^[A-Za-z0-9_-]{1,32}$"}
        subType: {type: string, pattern: "^[A-Za-z0-9_-]{1,32}$"}
        requestingOrganisationTransactionReference: {type: string, maxLength: 128}
        descriptionText: {type: string, maxLength: 256}
        requestDate: {type: string, maxLength: 64}
        payer: {type: array, minItems: 1, items: {$ref: "#/components/schemas/GSMAParty"}}
        payee: {type: array, minItems: 1, items: {$ref: "#/components/schemas/GSMAParty"}}
        customData: {$ref: "#/components/schemas/CustomData"}
    GSMAParty:
      type: object
      required: [partyIdType, partyIdIdentifier]
      properties:
        partyIdType: {type: string}
        partyIdIdentifier: {type: string, minLength: 1, maxLength: 128}
    RegistrationRequest:
      type: object
      required: [accountId, idType, idValue]
      properties:
        accountId: {type: string, minLength: 1, maxLength: 128}
        idType: {type: string, enum: [MSISDN, EMAIL, PERSONAL_ID, BUSINESS, DEVICE, ACCOUNT_ID, IBAN, ALIAS]}
        idValue: {type: string, minLength: 1, maxLength: 128}
    BulkRegistrationRequest:
      type: object
      required: [parties]
      properties:
        parties: {type: array, minItems: 1, maxItems: 100, items: {$ref: "#/components/schemas/RegistrationRequest"}}
    PartyRequest:
      type: object
      required: [idType, idValue]
      properties:
        idType: {type: string, enum: [MSISDN, EMAIL, PERSONAL_ID, BUSINESS, DEVICE, ACCOUNT_ID, IBAN, ALIAS]}
        idValue: {type: string, minLength: 1, maxLength: 128}
    Registration:
      type: object
      required: [transactionId, registrationState]
      additionalProperties: false
      properties:
        transactionId: {type: string, format: uuid}
        registrationState: {$ref: "#/components/schemas/RegistrationState"}
        fspId: {type: string, description: "The DFSP that holds the identifier, after a holder lookup."}
        errorInformation: {$ref: "#/components/schemas/Reason"}
        parties:
          type: array
          description: The results of a bulk registration, in the order of the request.
          items:
            type: object
            required: [idType, idValue, registrationState]
            additionalProperties: false
            properties:
              idType: {type: string}
              idValue: {type: string}
              registrationState: {$ref: "#/components/schemas/RegistrationState"}
              errorInformation: {$ref: "#/components/schemas/Reason"}
    RegistrationState:
      type: string
      enum: [RECEIVED, DONE, REJECTED, UNKNOWN]
      description: "RECEIVED is in progress. UNKNOWN means that no response arrived in time; it is safe to repeat the request with another X-CorrelationID."
    ValidationRequest:
      type: object
      required: [customData]
      properties:
        primaryIdentifier: {$ref: "#/components/schemas/Identifier"}
        secondaryIdentifier: {$ref: "#/components/schemas/Identifier"}
        customData: {$ref: "#/components/schemas/CustomData"}
    Incident:
      type: object
      required: [incident]
      properties:
        incident:
          type: object
          required: [key]
          properties:
            key: {$ref: "#/components/schemas/EngineKey"}
            jobKey: {$ref: "#/components/schemas/EngineKey"}
            elementInstanceKey: {$ref: "#/components/schemas/EngineKey"}
            newRetries: {type: [integer, string], minimum: 1, maximum: 1000}
        variables: {type: object}
    EngineKey:
      description: "An engine key; a string is also accepted, because many JSON parsers round large numbers."
      type: [integer, string]
    Resolution:
      type: object
      properties:
        operator:
          type: object
          required: [operation, decision, reason, by]
          properties:
            operation: {type: string, enum: [quote, hold, credit, book, release]}
            decision: {type: string, enum: [done, rejected, retry]}
            reference: {type: string, maxLength: 128}
            reason: {type: string, minLength: 1, maxLength: 256}
            by: {type: string, minLength: 1, maxLength: 128}
    Acted:
      type: object
      required: [outcome]
      additionalProperties: false
      properties:
        outcome: {type: string, enum: [correlated, started, resolved, cancelled, waiting, running, approved, rejected]}
        actionId: {type: string, description: "the id of the operator action: GET /api/v1/actions/{id}"}
    Pending:
      type: object
      required: [serverCorrelationId, status, notificationMethod, objectReference, pollLimit]
      additionalProperties: false
      properties:
        serverCorrelationId: {type: string, format: uuid}
        status: {type: string, enum: [pending]}
        notificationMethod: {type: string, enum: [polling, callback]}
        objectReference: {type: string}
        pollLimit: {type: integer}
    Validated:
      type: object
      required: [transactionId, accountHoldingInstitutionId, amount, currency, msisdn, reconciled, amsName]
      additionalProperties: false
      properties:
        transactionId: {type: string, format: uuid}
        accountHoldingInstitutionId: {type: string}
        amount: {type: string}
        currency: {type: string}
        msisdn: {type: string}
        reconciled: {type: boolean}
        amsName: {type: string}
        errorInformation: {$ref: "#/components/schemas/Reason"}
    Created:
      type: object
      required: [transactionId]
      additionalProperties: false
      properties:
        transactionId: {type: string, format: uuid}
    Transfer:
      type: object
      required: [clientRefId, completedTimestamp, transactionId, transferId, transferState]
      additionalProperties: false
      properties:
        clientRefId: {type: string}
        completedTimestamp: {type: [string, 'null'], format: date-time}
        transactionId: {type: string, format: uuid}
        transferId: {type: string}
        transferState: {$ref: "#/components/schemas/State"}
        errorInformation: {$ref: "#/components/schemas/Reason"}
        exchange: {$ref: "#/components/schemas/Exchange"}
        confirmation: {$ref: "#/components/schemas/Confirmation"}
        authorization: {$ref: "#/components/schemas/Authorization"}
        amount: {$ref: "#/components/schemas/Amount"}
        payer: {$ref: "#/components/schemas/Party"}
        payee: {$ref: "#/components/schemas/Party"}
        fees: {type: array, items: {$ref: "#/components/schemas/Fee"}}
        legs: {type: array, description: "The payment's debits and credits. A payment of a flow without legs has none.", items: {$ref: "#/components/schemas/Leg"}}
        references: {type: object, description: "The provider's references for the payment, such as mpesaReceiptNumber.", additionalProperties: {type: string}}
        refunds: {type: array, description: "The refunds that passed their check, oldest first.", items: {$ref: "#/components/schemas/RefundState"}}
        nextAction:
          type: object
          description: What the payer of a collection has to do now.
          required: [type]
          properties:
            type: {type: string, enum: [redirect, otp]}
            url: {type: string, description: "With redirect: the page that the payer opens."}
            message: {type: string, description: The provider's text for the payer.}
        railCharge: {$ref: "#/components/schemas/Amount"}
        returnOf: {type: string, description: "In a return: the payment that it undoes."}
        returns:
          type: array
          description: What a rail has undone of the payment, oldest first. The payment stays COMMITTED.
          items:
            type: object
            required: [state]
            additionalProperties: false
            properties:
              returnId: {type: string, description: "The provider's id."}
              providerCode: {type: string, description: "The provider's own code for the cause."}
              transactionId: {type: string, description: "The payment that books the return, or the refund that it is."}
              amount: {$ref: "#/components/schemas/Amount"}
              state: {type: string, enum: [reported, booked, matched, open]}
              reason: {type: string}
    Fee:
      type: object
      description: What an institution has quoted to its customer.
      required: [bearer, amount]
      additionalProperties: false
      properties:
        bearer: {type: string, enum: [PAYEE, PAYER]}
        amount: {$ref: "#/components/schemas/Amount"}
    Leg:
      type: object
      description: One debit or credit of a payment. It names no account, because that may be another tenant's.
      required: [id, side, role, amount, tenant, state]
      additionalProperties: false
      properties:
        id: {type: string}
        side: {type: string, enum: [debit, credit]}
        role: {type: string, enum: [payer, payee, fee, split, exchange, suspense, charge, receivable, write-off, position, by-hand]}
        amount: {$ref: "#/components/schemas/Amount"}
        tenant: {type: string}
        rail: {type: string, description: "Present if the party is outside the hub."}
        system: {type: string, description: "Present if the account is at a further account system of the tenant."}
        state: {type: string, enum: [idle, open, held, done]}
        providerReference: {type: string, description: "The rail's or account system's own name for the leg's latest operation."}
    RefundState:
      type: object
      required: [transactionId, amount, transferState]
      additionalProperties: false
      properties:
        transactionId: {type: string, format: uuid}
        amount: {$ref: "#/components/schemas/Amount"}
        transferState: {$ref: "#/components/schemas/State"}
    Authorization:
      type: object
      description: Present while the payer of a request to pay must enter a one-time password.
      required: [retriesLeft, amount]
      additionalProperties: false
      properties:
        retriesLeft: {type: integer, description: "1 is the last try."}
        amount: {$ref: "#/components/schemas/Amount"}
    AuthorizationRequest:
      type: object
      required: [response]
      properties:
        response: {type: string, enum: [ENTERED, REJECTED, RESEND]}
        otp: {type: string, pattern: "^[0-9]{3,10}$", description: With ENTERED.}
    Confirmation:
      type: object
      description: "There while a payment with confirm waits for the payer's consent."
      required: [payeeName, total, payeeAmount, expiration]
      properties:
        payeeName: {type: string, description: "Empty if the payee's rail has no name lookup."}
        total: {$ref: "#/components/schemas/Amount"}
        payeeAmount: {$ref: "#/components/schemas/Amount"}
        expiration: {type: string, format: date-time}
    Exchange:
      type: object
      description: Present if the payment's currency differs from that of the payer's account.
      required: [source, target, rate, expiration, agreed]
      additionalProperties: false
      properties:
        source: {$ref: "#/components/schemas/Amount"}
        target: {$ref: "#/components/schemas/Amount"}
        rate: {type: string, description: "Units of the target currency per unit of the source currency."}
        expiration: {type: string, format: date-time}
        agreed: {type: boolean}
    TxnState:
      type: object
      required: [transactionId, transferState]
      additionalProperties: false
      properties:
        transactionId: {type: string, format: uuid}
        transferState: {$ref: "#/components/schemas/State"}
        errorInformation: {$ref: "#/components/schemas/Reason"}
    State:
      type: string
      description: |
        RECEIVED: accepted, no money held. RESERVED: the payer's money is held or, with errorInformation IN_DOUBT, the
        outcome is unknown. COMMITTED: payee credited and payer debited. ABORTED: no money moved,
        nothing is held; errorInformation has the reason.
      enum: [RECEIVED, RESERVED, COMMITTED, ABORTED]
    Reason:
      type: object
      required: [errorCode, errorDescription]
      additionalProperties: false
      properties:
        errorCode: {type: string}
        errorDescription: {type: string}
    Problem:
      type: object
      required: [errorCategory, errorCode, errorDescription, developerMessage, defaultUserMessage]
      additionalProperties: false
      properties:
        errorCategory: {type: string, enum: [Validation, BusinessRule, Interop, System]}
        errorCode: {type: string}
        errorDescription: {type: string}
        developerMessage: {type: string}
        defaultUserMessage: {type: string}
        errorInformation: {type: string, description: "Only for a batch without a file, at a tenant with paymentHubEE."}
        errorParameters:
          type: array
          items:
            type: object
            required: [key, value]
            properties: {key: {type: string}, value: {type: string}}
        errors:
          type: array
          items:
            type: object
            required: [errorCategory, errorCode, errorDescription]
            properties: {errorCategory: {type: string}, errorCode: {type: string}, errorDescription: {type: string}}
