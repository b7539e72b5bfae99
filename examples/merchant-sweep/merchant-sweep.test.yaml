settings: init
flow: merchant-sweep
tenants:
  greenbank:
    flows: {rail-collection: merchant-sweep}
    rails: [{id: wallets, kind: http, url: "https://wallets.example"}]
    accounts: {shop: {balance: 0 USD}, kiosk: {balance: 0 USD}, suspense: {balance: 0 USD}}
    suspenseAccounts: {USD: suspense}
payment: {amount: 40 USD, payerRail: wallets, payeeTenant: greenbank, payee: "ACCOUNT_ID:shop"}

cases:
  - name: what the shop gets is swept to its wallet
    expect:
      state: COMMITTED
      started: [{name: sweep, amount: 40 USD, payer: shop, payee: "MSISDN:254700000001", institution: wallets, state: COMMITTED}]
      balances: {shop: 0}

  - name: nothing moves after a decline
    mocks: {payer.collect: {reject: PAYER_REJECTED}}
    expect: {state: ABORTED, started: []}

  - name: nothing moves until the payer has paid
    mocks: {payer.collect: {fault: pending}}
    steps:
      - expect: {started: []}
      - respond: {payer.collect: {fault: none}}
    expect: {started: [{name: sweep, state: COMMITTED}], balances: {shop: 0}}

  - name: money in suspense is not swept
    mocks: {payee.credit: {reject: ACCOUNT_CLOSED}}
    expect: {balances: {suspense: 40}, started: []}

  - name: a merchant without a wallet keeps the money
    payment: {payee: "ACCOUNT_ID:kiosk"}
    expect: {state: COMMITTED, balances: {kiosk: 40}, started: []}

  - name: a sweep that fails leaves the collection as it is
    mocks: {started.sweep: {reject: ACCOUNT_CLOSED}}
    expect: {state: COMMITTED, balances: {shop: 40}, started: [{name: sweep, state: ABORTED}]}
