settings: init
flow: escrow
tenants:
  greenbank:
    flows: {payment-transfer: escrow}
    escrowAccounts: [escrow]
    payerLimits: [{period: day, amount: "100.00", currency: USD}]
    accounts:
      escrow: {balance: 0 USD}
      seller: {balance: 0 USD}
      other-buyer: {balance: 100 USD}
payment: {amount: 60 USD, payeeTenant: greenbank, payee: "ACCOUNT_ID:seller"}
variables:
  customData: [{key: escrow, value: "true"}]

cases:
  - name: the buyer releases the money
    steps:
      - advance: 48h
      - expect: {state: COMMITTED, asks: [release], balances: {green-1: 940, escrow: 60, seller: 0}}
      - confirm: {}
    expect: {asks: [], started: [{name: release, state: COMMITTED}], balances: {green-1: 940, escrow: 0, seller: 60}}

  - name: the money goes back after three days
    steps: [advance: 72h]
    expect: {asks: [], started: [{name: give-back, state: COMMITTED}], balances: {green-1: 1000, escrow: 0, seller: 0}}

  - name: the money goes back if the seller cannot be paid
    mocks: {started.release: {reject: ACCOUNT_CLOSED}}
    steps: [confirm: {}]
    expect:
      started: [{name: release, state: ABORTED}, {name: give-back, state: COMMITTED}]
      balances: {green-1: 1000, escrow: 0, seller: 0}

  - name: a release to the escrow account itself pays the buyer back
    tenants: {greenbank: {accounts: {escrow: {balance: 0 USD, alias: "ALIAS:vault"}}}}
    payment: {payee: "ALIAS:vault"}
    steps: [confirm: {}]
    expect:
      started: [{name: release, state: ABORTED, code: INVALID_REQUEST}, {name: give-back, state: COMMITTED}]
      balances: {green-1: 1000, escrow: 0}

  - name: the payers' limit does not stop the releases
    steps:
      - pay: {payer: "ACCOUNT_ID:other-buyer"}
      - confirm: {}
      - confirm: {}
    expect: {payments: [COMMITTED, COMMITTED], balances: {escrow: 0, seller: 120}}

  - name: a purchase over the limit asks nothing
    payment: {amount: 100.01 USD}
    expect: {state: ABORTED, code: LIMIT_EXCEEDED, asks: [], balances: {escrow: 0}}

  - name: a seller at another tenant cannot be paid with escrow
    payment: {payeeTenant: bluebank, payee: "MSISDN:27713803912"}
    expect: {state: ABORTED, balances: {green-1: 1000}}

  - name: any other transfer is paid at once
    variables: {customData: []}
    expect: {state: COMMITTED, asks: [], balances: {escrow: 0, seller: 60}}
