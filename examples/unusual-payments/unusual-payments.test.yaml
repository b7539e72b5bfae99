settings: init
tenants:
  greenbank:
    hooks: {payer: {screening: [{process: unusual-payments, exempt: {refunds: true, starts: true}}]}}
    accounts:
      green-1: {balance: 2000 USD}
payment: {amount: 10 USD}

cases:
  - name: the sixth payment in ten minutes waits for a review, and a later one does not
    steps:
      - pay: {}
      - pay: {}
      - pay: {}
      - pay: {}
      - expect: {state: COMMITTED, notVisited: [review]}
      - pay: {}
      - expect: {state: RECEIVED, balances: {blue-1: 50}}
      - respond: {review: {complete: {approved: false}}}
      - expect: {state: ABORTED, code: REVIEW_DECLINED}
      - advance: 11m
      - pay: {}
    expect: {state: COMMITTED, balances: {blue-1: 60}}

  - name: only the first large payment to a payee is reviewed
    payment: {amount: 500 USD}
    steps:
      - expect: {state: RECEIVED, balances: {green-1: 2000}}
      - respond: {review: {complete: {approved: true}}}
      - pay: {}
    expect: {payments: [COMMITTED, COMMITTED], balances: {green-1: 1000, blue-1: 1000}}

  - name: a payment whose review has expired leaves the payee new
    payment: {amount: 500 USD}
    steps:
      - advance: 30m
      - expect: {state: ABORTED, code: REVIEW_EXPIRED}
      - pay: {}
    expect: {payments: [ABORTED, RECEIVED], balances: {green-1: 2000}}

  - name: a refund is not reviewed
    payment: {amount: 600 USD, payeeTenant: greenbank, payee: "ACCOUNT_ID:shop"}
    tenants: {greenbank: {accounts: {shop: {balance: 0 USD}}}}
    steps:
      - respond: {review: {complete: {approved: true}}}
      - refund: {}
    expect: {payments: [COMMITTED, COMMITTED], balances: {green-1: 2000}}
