# Run with: payhub flow test DIR. blue-1 starts with 0 USD, and the rail is a mock.
flow: payment-collection
payment: {amount: 10.50 USD, payerRail: acme}
tenants:
  bluebank:
    suspenseAccounts: {USD: suspense}
    fees: {accounts: {USD: fees}}
    accounts: {suspense: {balance: 0 USD}, fees: {balance: 0 USD}}

cases:
  - name: the payee is credited when the money has arrived
    mocks: {payer.collect: {fault: pending}}
    steps:
      - expect: {state: RECEIVED, legs: {payer: {state: open}, payee: {state: idle}}, balances: {blue-1: 0}}
      - respond: {payer.collect: {fault: none}}
    expect: {state: COMMITTED, balances: {blue-1: 10.50}}

  - name: the payer declines
    mocks: {payer.collect: {reject: PAYER_REJECTED}}
    expect: {state: ABORTED, code: PAYER_REJECTED, balances: {blue-1: 0}}

  - name: a rejected credit goes to the suspense account
    mocks: {payee.credit: {reject: ACCOUNT_CLOSED}}
    expect: {state: COMMITTED, legs: {payer: {}, payee: {account: suspense}}, balances: {blue-1: 0, suspense: 10.50}}

  - name: the payee's tenant takes its fee from the credit
    tenants: {bluebank: {hooks: {payee: {fees: {decision: tariff}}}}}
    mocks: {tariff: {complete: {fee: 0.105}}}
    expect:
      state: COMMITTED
      legs: {payer: {amount: 10.50}, payee: {amount: 10.39}, payeetariff: {amount: 0.11}}
      balances: {blue-1: 10.39, fees: 0.11}
