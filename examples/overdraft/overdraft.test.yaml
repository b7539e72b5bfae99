settings: init
tenants:
  greenbank:
    flows: {payment-transfer: overdraft}
    hooks: {payee: {committed: [{process: overdraft-repayment}]}}
    rails: [{id: acme, kind: http, url: "https://acme.example"}]
    accountAttributes: [creditLimit]
    grants:
      - name: overdraft
        process: overdraft
        from: payer.creditLine
        to: payer
        most: "200.00"
        limit: {period: month, amount: "1000.00", currency: USD}
      - name: repayment
        process: overdraft-repayment
        from: payee
        to: payee.creditLine
        most: "200.00"
        limit: {period: month, amount: "1200.00", currency: USD}
    accounts:
      ann: {balance: 100 USD, attributes: {creditLine: ann-credit}}
      ann-credit: {balance: 150 USD, attributes: {creditLimit: "150.00"}}
payment: {amount: 130 USD, payer: "ACCOUNT_ID:ann"}

cases:
  - name: the overdraft pays what is missing, and deposits repay it
    steps:
      - expect: {state: COMMITTED, balances: {ann: 0, ann-credit: 120, blue-1: 130}}
      - pay: &deposit
          {amount: 20 USD, incoming: true, payerRail: acme, payer: "MSISDN:254700000001", payeeTenant: greenbank, payee: "ACCOUNT_ID:ann"}
      - expect: {balances: {ann: 0, ann-credit: 140}}
      - pay: *deposit
      - pay: *deposit
    expect:
      started: [{name: overdraft, amount: 30 USD}, {name: repayment, amount: 20 USD}, {name: repayment, amount: 10 USD}]
      balances: {ann: 30, ann-credit: 150}

  - name: a payer who has enough, or no credit line, draws nothing
    payment: {amount: 100 USD}
    steps: [pay: {amount: 1001 USD, payer: "MSISDN:27710101999"}]
    expect: {payments: [COMMITTED, ABORTED], started: [], balances: {ann: 0, ann-credit: 150}}

  - name: a payment beyond the credit line or the grant fails
    payment: {amount: 250.01 USD}
    steps: [pay: {amount: 300.01 USD}]
    expect: {payments: [ABORTED, ABORTED], code: INSUFFICIENT_FUNDS, balances: {ann: 100, ann-credit: 150}}

  - name: a payment that fails after the draw gives it back
    mocks: {payee.credit: {reject: ACCOUNT_CLOSED}}
    expect:
      state: ABORTED
      started: [{name: overdraft, state: COMMITTED}]
      balances: {ann: 100, ann-credit: 150, blue-1: 0}
