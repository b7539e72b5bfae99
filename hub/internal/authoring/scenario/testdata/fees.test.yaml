settings: bare.yaml
payment: {amount: 100 USD}
tenants:
  greenbank: {fees: {accounts: {USD: green-fees}}, accounts: {green-fees: {balance: 0 USD}}}
  bluebank: {fees: {accounts: {USD: blue-fees}}, accounts: {blue-fees: {balance: 0 USD}}}

cases:
  - name: the payer's hook may charge 25 %
    tenants: &payer {greenbank: {hooks: {payer: {fees: {decision: tariff}}}}}
    mocks: {tariff: {complete: {fee: 25}}}
    expect: {state: COMMITTED, fee: 25}

  - name: the payer's hook cannot charge 150 %
    tenants: *payer
    mocks: {tariff: {complete: {fee: 150}}}
    expect: {state: ABORTED, code: HOOK_FAILED, balances: {green-1: 1000}}

  - name: the hook of another tenant has that tenant's bound
    tenants: {greenbank: {fees: {maxPercent: 100}}, bluebank: {hooks: {payee: {fees: {decision: tariff}}}}}
    mocks: {tariff: {complete: {fee: 25.01}}}
    expect: {state: ABORTED, code: HOOK_FAILED, balances: {green-1: 1000}}

  - name: a flat bound allows more
    tenants: {bluebank: {hooks: {payee: {fees: {decision: tariff}}}, fees: {maxFlat: {USD: "30"}}}}
    mocks: {tariff: {complete: {fee: 30}}}
    expect: {state: COMMITTED, balances: {blue-1: 70, blue-fees: 30}}

  - name: a shop returns all of its money in two refunds
    tenants: &shop {bluebank: {hooks: {payer: {fees: {decision: tariff}}}}}
    mocks: &quarter {tariff: {complete: {fee: 0.25}}}
    steps: [refund: {amount: 40 USD}, refund: {amount: 60 USD}]
    expect: {payments: [COMMITTED, COMMITTED, COMMITTED], balances: {green-1: 1000, blue-1: 0, blue-fees: 0}}

  - name: the payee's hook charges no refund
    tenants: {greenbank: {hooks: {payee: {fees: {decision: tariff}}}}}
    mocks: *quarter
    steps: [refund: {}]
    expect: {payments: [COMMITTED, COMMITTED], balances: {green-1: 1000, green-fees: 0}}

  - name: each binding may charge refunds
    tenants:
      greenbank: {hooks: {payee: {fees: {decision: tariff, refunds: true}}}}
      bluebank: {hooks: {payer: {fees: {decision: tariff, refunds: true}}}}
    mocks: *quarter
    steps: [refund: {amount: 40 USD}]
    expect: {balances: {green-1: 939.75, green-fees: 0.25, blue-1: 59.75, blue-fees: 0.25}}

  - name: the limits of a hook apply to a refund
    tenants: *shop
    mocks: {tariff: {complete: {allowed: false}}}
    steps: [refund: {}]
    expect: {payments: [COMMITTED, ABORTED], balances: {blue-1: 100}}
