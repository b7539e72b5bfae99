settings: init
flow: payment-between-accounts
tenants:
  greenbank:
    hooks: {payer: {screening: {process: manual-review}}}
payment: {amount: 100.01 USD}

cases:
  - name: a small payment needs no review
    payment: {amount: 100 USD}
    expect: {state: COMMITTED, notVisited: [review]}

  - name: nothing is held until the reviewer approves
    steps:
      - expect: {state: RECEIVED, balances: {green-1: 1000}}
      - advance: 5m
      - respond: {review: {complete: {approved: true}}}
    expect: {state: COMMITTED, balances: {green-1: 899.99, blue-1: 100.01}}

  - name: the reviewer declines
    mocks: {review: {complete: {approved: false}}}
    expect: {state: ABORTED, code: REVIEW_DECLINED}

  - name: the review expires
    steps: [advance: 30m]
    expect: {state: ABORTED, code: REVIEW_EXPIRED}
