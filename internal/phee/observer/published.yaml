# What the jobs of Payment Hub EE 2.0.0 do with money, in the form of a tenant's setting `jobs`. DFSPID stands for the tenant's id.
# Live and imported payments are both judged by this table. A type with several entries has an outcome if any one of them proves it.
#
# Stored payments imply the entries that lack `added`, so those must never change. To correct one, mark it `retired: true`, and write
# a new one with `added: true`. A new payment records the entries of each such type in its terms.
jobs:
  # M-PESA. transactionFailed alone proves nothing: it is false once the prompt is sent, and true when the polls have run out.
  # The codes are those by which M-PESA ends a prompt unpaid, or rejects it before the customer is prompted.
  - type: init-transfer
    step: collect
    byMessage: true
    receipt: externalId
    done: [transactionFailed=false, externalId]
    rejected:
      - transactionFailed=true
      - "errorCode=1|2|3|4|5|6|7|8|11|12|13|14|17|26|1001|1019|1025|1032|1037|1101|2001|2028|8006|9999|SFC_IC0003|400.002.02|400.002.05|404.001.01|405.001"
  # A poll's result has no receipt. Each message has transferResponse-CREATE, and the result of a prompt that was sent lacks it.
  - {type: init-transfer, step: collect, byMessage: true, receipt: externalId, done: [transactionFailed=false, transferResponse-CREATE], added: true}

  # These connectors report a timeout as a failure, so no flag proves that a deposit has failed.
  - {type: transfer-settlement, step: deposit, done: [transferSettlementFailed=false]}
  - {type: transfer-settlement-paygops, step: deposit, done: [transferSettlementFailed=false]}
  - {type: transfer-settlement-fineract, step: deposit, done: [transferSettlementFailed=false]}
  - {type: transfer-validation-and-settlement-fineract, step: deposit, done: [transferSettlementFailed=false], receipt: externalId}
  - {type: payee-deposit-transfer-DFSPID, step: deposit, done: [transferCreateFailed=false]}
  - {type: payee-loan-transfer-DFSPID, step: deposit, done: [transferCreateFailed=false]}
  - {type: payee-commit-transfer-DFSPID, step: deposit, done: [transferCreateFailed=false], added: true}

  # transferPrepareFailed is true after any status above 202, such as a 504, and stays unset if processType is api. Only the code
  # proves a rejection. The numbers are the codes of payhub's own worker.
  - type: block-funds
    step: hold
    done: [transferPrepareFailed=false]
    rejected:
      - "errorCode=PayerInsufficientBalance|PayerNotFound|PayeeCurrencyInvalid|PayeeFspNotConfigured|ExtValidationError|2002|3100|3203|4000|4001|4200|4400"
    added: true
  - {type: block-funds, step: hold, done: [transferPrepareFailed=false], rejected: [transferPrepareFailed=true], retired: true}
  # The switch's error callback sets transferFailed. Its plain callback sets transferState, and leaves transferFailed false.
  # GSMA's initiateTransfer has no entry, because its connector reports a pending transfer as a success.
  - {type: send-transfer-request-DFSPID, step: credit, byMessage: true, done: [transferState=COMMITTED], rejected: [transferFailed=true]}
  - {type: send-transfer-request-DFSPID, step: credit, byMessage: true, done: [transferState=COMMITTED], rejected: [transferState=ABORTED], added: true}
  - {type: book-funds, step: book, done: [transferCreateFailed=false]}
  - {type: release-block, step: release, done: [transferReleaseFailed=false]}

  # Lookups, quotes, validations and polls.
  - {type: account-identifier-DFSPID, step: none}
  - {type: party-lookup-local-DFSPID, step: none}
  - {type: party-lookup-local-response-DFSPID, step: none}
  - {type: party-lookup-request-DFSPID, step: none}
  - {type: payee-quote-DFSPID, step: none}
  - {type: payee-quote-response-DFSPID, step: none}
  - {type: payer-local-quote-DFSPID, step: none}
  - {type: payer-request-confirm-DFSPID, step: none}
  - {type: quote-DFSPID, step: none}
  - {type: quote-gsma-payer, step: none}
  - {type: send-transaction-state-response-DFSPID, step: none}
  - {type: account-lookup, step: none}
  - {type: accountLookup, step: none}
  - {type: accountLookupCallback, step: none}
  - {type: checkAccountStatus, step: none}
  - {type: validate-transactional-data, step: none}
  - {type: transfer-validation, step: none}
  - {type: transfer-validation-paygops, step: none}
  - {type: transfer-validation-fineract, step: none}
  - {type: get-transaction-status, step: none}
  - {type: transactionState, step: none}
  - {type: delete-workflow-instancekey, step: none}
  - {type: "io.camunda.zeebe:userTask", step: none}

  # Notifications.
  - {type: notify-ams-failure, step: none}
  - {type: notify-operator, step: none}
  - {type: send-callback, step: none}
  - {type: send-error-to-channel, step: none}
  - {type: send-payee-failure-to-channel, step: none}
  - {type: send-payee-success-to-channel, step: none}
  - {type: send-success-to-channel, step: none}
  - {type: send-unknown-to-channel, step: none}
  - {type: sendConfirmationChannel, step: none}
  - {type: sendFailureChannel, step: none}
  - {type: sendFineractFailure, step: none}
  - {type: sendTimeoutChannel, step: none}
  - {type: transaction-success, step: none}
  - {type: transaction-failure, step: none}
  - {type: notification-service, step: none}
  - {type: get-notification-status, step: none}
  - {type: payee-transfer-response-DFSPID, step: none, added: true}

  # The mock connector.
  - {type: getMockStatus, step: none}
  - {type: mockPayeeAccountStatus, step: none}
  - {type: mockPayeeLookup, step: none}
  - {type: mockPayerReleaseBlock, step: none}
  - {type: mockReleaseBlock, step: none}
  - {type: transfer-validation-ams, step: none}
