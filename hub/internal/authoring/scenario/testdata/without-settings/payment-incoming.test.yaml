# Run with: payhub flow test DIR. blue-1 starts with 0 USD, and the money has already arrived on a rail.
flow: payment-incoming
payment: {amount: 10.50 USD, payerRail: acme, incoming: true}
tenants:
  bluebank:
    suspenseAccounts: {USD: suspense}
    fees: {accounts: {USD: fees}}
    accounts: {suspense: {balance: 0 USD}, fees: {balance: 0 USD}}

cases:
  - name: the payee is credited
    expect: {state: COMMITTED, legs: {payer: {state: done}, payee: {account: blue-1, state: done}}, balances: {blue-1: 10.50}}

  - name: money for an unknown payee goes to the suspense account
    payment: {payee: "MSISDN:27700000000"}
    expect: &suspended {state: COMMITTED, legs: {payer: {}, payee: {account: suspense}}, balances: {blue-1: 0, suspense: 10.50}}

  - name: money that screening rejects goes to the suspense account
    tenants: {bluebank: {hooks: {payee: {screening: {decision: sanctions}}}}}
    mocks: {sanctions: {complete: {allowed: false}}}
    expect: *suspended

  - name: the payee's tenant takes its fee from the credit
    tenants: {bluebank: {hooks: {payee: {fees: {decision: tariff}}}}}
    mocks: {tariff: {complete: {fee: 0.25}}}
    expect: {state: COMMITTED, fee: 0.25, balances: {blue-1: 10.25, fees: 0.25}}
