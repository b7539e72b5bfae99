# Run with: payhub flow test DIR. The scheme is mocked, and the transfer expires after 30 s.
flow: mojaloop-incoming-transfer
payment: {amount: 10.50 USD, incoming: true}
mocks:
  mojaloop.transfer.check: {complete: {result: {outcome: done, account: blue-1}}}
  mojaloop.transfer.answer: &sent {complete: {result: {outcome: done}}}
  mojaloop.error.answer: *sent

cases:
  - name: the payee is credited and the scheme confirms the fulfilment
    steps:
      - expect: {state: RESERVED, balances: {blue-1: 10.50}}
      - &commit {publish: {name: mojaloop.transfers, key: bluebank/payment-1, variables: {answer: {state: COMMITTED}}}}
    expect: &credited {state: COMMITTED, balances: {blue-1: 10.50}, visited: [answer_committed]}

  - name: the payee is credited once although the response is lost
    mocks: {credit_payee: {fault: lost-response}}
    steps: [*commit]
    expect: *credited

  - name: the credit is reversed when the scheme aborts the transfer
    steps:
      - publish: {name: mojaloop.transfers, key: bluebank/payment-1, variables: {answer: {state: ABORTED}}}
    expect: {state: ABORTED, balances: {blue-1: 0}, visited: [undo_credit]}

  - name: a rejected credit is an error callback
    mocks: {credit_payee: {reject: ACCOUNT_CLOSED}}
    expect: {state: ABORTED, code: ACCOUNT_CLOSED, visited: [refuse_transfer]}

  - name: a reserved transfer is credited when the scheme commits
    variables: {reserve: true}
    steps:
      - expect: {state: RESERVED, balances: {blue-1: 0}}
      - *commit
    expect: {state: COMMITTED, balances: {blue-1: 10.50}}

  - name: screening rejects the transfer
    tenants: {bluebank: {hooks: {payee: {screening: {decision: sanctions}}}}}
    mocks: {sanctions: {complete: {allowed: false}}}
    expect: {state: ABORTED, code: SCREENING_REJECTED, balances: {blue-1: 0}, visited: [refuse_transfer]}

  - name: the transfer expires during screening
    tenants: {bluebank: {hooks: {payee: {screening: {decision: sanctions}}}}}
    mocks: {hub.hooks.run: {fault: timeout}}
    steps: [advance: 30s]
    expect: {state: ABORTED, code: TIMEOUT, balances: {blue-1: 0}}
