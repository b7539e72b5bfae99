settings: init
tenants:
  greenbank:
    payerLimits:
      - {period: day, amount: "100.00", currency: USD, attribute: tier, value: "1"}
      - {period: day, amount: "1000.00", currency: USD, attribute: tier, value: "2"}
    accounts:
      basic: {balance: 5000 USD, attributes: {tier: "1"}}
      verified: {balance: 5000 USD, attributes: {tier: "2"}}

cases:
  - name: tier 1 pays 100 a day
    payment: {amount: 60 USD, payer: "ACCOUNT_ID:basic"}
    steps:
      - pay: {amount: 40.01 USD}
      - expect: {code: LIMIT_EXCEEDED}
      - pay: {amount: 40 USD}
      - advance: 12h
      - pay: {amount: 100 USD}
    expect: {payments: [COMMITTED, ABORTED, COMMITTED, COMMITTED], balances: {basic: 4800}}

  - name: tier 2 pays 1000 a day
    payment: {amount: 1000 USD, payer: "ACCOUNT_ID:verified"}
    steps: [pay: {amount: 0.01 USD}]
    expect: {payments: [COMMITTED, ABORTED], balances: {verified: 4000}}

  - name: an account without a tier gets the lower limit
    payment: {amount: 100.01 USD}
    expect: {state: ABORTED, code: LIMIT_EXCEEDED}

  - name: a caller cannot name its own tier
    payment: {amount: 100.01 USD, payer: "ACCOUNT_ID:basic"}
    variables: {customData: [{key: tier, value: "2"}]}
    expect: {state: ABORTED, code: LIMIT_EXCEEDED}
