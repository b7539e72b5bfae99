settings: init
flow: payment-between-accounts
tenants:
  greenbank:
    hooks: {payer: {screening: {process: two-signatories}}}
users:
  ann: {groups: [signatories]}
  bob: {groups: [signatories]}
  cleo: {groups: [clerks]}
payment: {amount: 500.01 USD}

cases:
  - name: a small payment needs no signature
    payment: {amount: 500 USD}
    expect: {state: COMMITTED, notVisited: [first]}

  - name: nothing is held until two signatories have signed
    steps:
      - respond: {first: {by: ann, complete: {approved: true}}}
      - expect: {state: RECEIVED, balances: {green-1: 1000}}
      - respond: {second: {by: bob, complete: {approved: true}}}
    expect: {state: COMMITTED, balances: {green-1: 499.99, blue-1: 500.01}}

  - name: one signatory, a clerk and a program cannot give the second signature
    steps:
      - respond: {first: {by: ann, complete: {approved: true}}}
      - respond: {second: {by: ann, complete: {approved: true}, forbidden: needs a different user}}
      - respond: {second: {by: cleo, complete: {approved: true}, forbidden: not an assignee or a candidate}}
      - respond: {second: {complete: {approved: true}, forbidden: only a signed-in user}}
      - advance: 20m
    expect: {state: ABORTED, code: SIGNATURE_EXPIRED, balances: {green-1: 1000}}

  - name: the first signatory declines
    mocks: {first: {by: ann, complete: {approved: false}}}
    expect: {state: ABORTED, code: SIGNATURE_DECLINED, notVisited: [second]}

  - name: the first approval does not count for the second signatory
    mocks:
      first: {by: ann, complete: {approved: true}}
      second: {by: bob, complete: {}}
    expect: {state: ABORTED, code: SIGNATURE_DECLINED}
