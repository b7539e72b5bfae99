settings: hub.yaml
tenants:
  acmebank:
    accounts: {alice: {balance: 500 USD}, shop: {balance: 0 USD}, fees: {balance: 0 USD}}
payment: {amount: 60 USD, tenant: acmebank, payer: "ACCOUNT_ID:alice", payee: "MSISDN:254700000009"}

cases:
  - name: a route chooses the rail
    expect: {state: COMMITTED, legs: {payer: {}, payee: {rail: wallets}}, balances: {alice: 440}}

  - name: a payee without a route is looked for among the only tenant's customers
    payment: {payee: "MSISDN:255700000009"}
    expect: {state: ABORTED, code: PARTY_NOT_FOUND}

  - name: a limit counts the payments of a day
    steps:
      - pay: {amount: 40.01 USD}
      - expect: {code: LIMIT_EXCEEDED}
      - pay: {amount: 40 USD}
      - advance: 12h
      - pay: {}
    expect: {payments: [COMMITTED, ABORTED, COMMITTED, COMMITTED], balances: {alice: 340}}

  - name: two payments wait at one mock
    payment: {amount: 10 USD}
    mocks: {payee.payout: [fault: pending, fault: pending]}
    steps:
      - pay: {}
      - respond: {payee.payout: {fault: none}}
    expect: {payments: [COMMITTED, RESERVED], held: {alice: 10}}

  - name: money that has arrived is credited
    payment: {payerRail: bank, incoming: true, payer: "MSISDN:254700000009", payee: "ACCOUNT_ID:alice"}
    expect: {state: COMMITTED, balances: {alice: 560}}

  - name: a tariff aborts a started payment
    tenants: {acmebank: {hooks: {payer: {fees: {decision: tariff}}}}}
    payment: &sale {payerRail: wallets, payer: "MSISDN:254700000009", payee: "ACCOUNT_ID:shop"}
    mocks: {tariff: {complete: {fee: 1}}}
    expect: {state: COMMITTED, started: [{name: sweep, state: ABORTED}], balances: {shop: 60, fees: 0}}

  - name: any operation of a started payment has a mock
    payment: *sale
    mocks: {started.sweep.payer.hold: {reject: ACCOUNT_FROZEN}}
    expect: {started: [{code: ACCOUNT_FROZEN}], balances: {shop: 60}}
