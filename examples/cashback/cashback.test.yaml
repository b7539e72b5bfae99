settings: init
allowNulls: []
tenants:
  greenbank:
    hooks: {payer: {committed: [{process: cashback}]}}
    grants:
      - name: cashback
        process: cashback
        from: {account: promotions}
        to: payer
        most: "5.00"
        limit: {period: month, amount: "5.00", currency: USD}
    accounts:
      promotions: {balance: 100 USD}
      shop: {balance: 0 USD}
      kiosk: {balance: 0 USD}
payment: {amount: 100 USD, payeeTenant: greenbank, payee: "ACCOUNT_ID:shop"}

cases:
  - name: each refund takes back its share
    steps:
      - expect: {started: [{name: cashback, amount: 1.00 USD, payer: promotions, state: COMMITTED}], balances: {green-1: 901}}
      - refund: {amount: 30 USD}
      - expect: {balances: {green-1: 930.70, promotions: 99.30}}
      - refund: {amount: 70 USD}
    expect: {balances: {green-1: 1000, promotions: 100, shop: 0}}

  - name: a payment to another payee, or one that fails, earns nothing
    payment: {payee: "ACCOUNT_ID:kiosk"}
    steps: [pay: {amount: 5000 USD, payee: "ACCOUNT_ID:shop"}]
    expect: {payments: [COMMITTED, ABORTED], started: [], notVisited: [grant]}

  - name: a payment earns at most 5, and so does a customer in a month
    payment: {amount: 700 USD}
    steps: [pay: {amount: 100 USD}]
    expect: {payments: [COMMITTED, COMMITTED], visited: [not_granted], balances: {green-1: 205, promotions: 95}}
