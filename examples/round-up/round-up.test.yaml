settings: init
allowNulls: []
tenants:
  greenbank:
    hooks: {payer: {committed: [{process: round-up}]}}
    grants:
      - name: round-up
        process: round-up
        from: payer
        to: payer.savings
        most: "1.00"
        limit: {period: day, amount: "20.00", currency: USD}
    accounts:
      ann: {balance: 10.50 USD, attributes: {savings: ann-savings}}
      ann-savings: {balance: 0 USD}
      shop: {balance: 0 USD}
payment: {amount: 2.20 USD, payer: "ACCOUNT_ID:ann", payeeTenant: greenbank, payee: "ACCOUNT_ID:shop"}

cases:
  - name: the difference is saved, and stays after a refund
    steps:
      - expect: {state: COMMITTED, balances: {ann: 7.50, ann-savings: 0.80, shop: 2.20}}
      - refund: {}
    expect:
      started: [{name: round-up, amount: 0.80 USD, payer: ann, state: COMMITTED}]
      balances: {ann: 9.70, ann-savings: 0.80, shop: 0}

  - name: a whole, a tiny or a failed payment saves nothing, nor does a payer without savings
    payment: {amount: 3 USD}
    steps:
      - pay: {amount: 0.20 USD}
      - pay: {amount: 99.50 USD}
      - pay: {amount: 2.20 USD, payer: "MSISDN:27710101999"}
    expect: {payments: [COMMITTED, COMMITTED, ABORTED, COMMITTED], started: [], notVisited: [grant]}

  - name: a payer who cannot afford the difference still pays
    payment: {amount: 10.20 USD}
    expect:
      state: COMMITTED
      started: [{state: ABORTED, code: INSUFFICIENT_FUNDS}]
      balances: {ann: 0.30, ann-savings: 0, shop: 10.20}
