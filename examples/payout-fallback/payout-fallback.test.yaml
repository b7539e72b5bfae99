settings: init
flow: payout-fallback
tenants:
  greenbank:
    flows: {payment-transfer: payout-fallback}
    rails:
      - {id: wallets, kind: http, url: "https://wallets.example"}
      - {id: bank, kind: http, url: "https://bank.example"}
    accounts: {withdrawals: {balance: 0 USD}}
payment: {amount: 30 USD, payeeTenant: greenbank, payee: "ACCOUNT_ID:withdrawals"}
variables:
  customData: [{key: wallet, value: "254700000002"}, {key: bankAccount, value: "0123456789"}]
mocks:
  tell: {complete: {}}

cases:
  - name: the wallet is paid
    expect:
      started: [{name: wallet, amount: 30 USD, payer: withdrawals, payee: "MSISDN:254700000002", institution: wallets, state: COMMITTED}]
      balances: {green-1: 970, withdrawals: 0}
      notVisited: [tell]

  - name: the bank is paid only once the first payment is void
    mocks: {started.wallet: {fault: pending}}
    steps:
      - advance: 1h
      - expect: {started: [{name: wallet, state: RESERVED}]}
      - respond: {started.wallet: {reject: ACCOUNT_CLOSED}}
      - advance: 2m
    expect:
      balances: {withdrawals: 0}
      started: [{name: wallet, state: ABORTED}, {name: bank, amount: 30 USD, payee: "ACCOUNT_ID:0123456789", state: COMMITTED}]
      variables: {notice: PAID_TO_BANK}
      visited: [told]

  - name: a rejection that the rail has not confirmed is not paid again
    mocks: {started.wallet: {fault: timeout}}
    steps:
      - advance: 5m
      - expect: {started: [{name: wallet, state: IN_DOUBT}]}
      - decide: rejected
      - advance: 5m
    expect: {started: [{name: wallet, state: ABORTED}], balances: {withdrawals: 30}, visited: [wallet_paid]}

  - name: the customer is told if both fail
    mocks: {started.wallet: {reject: ACCOUNT_CLOSED}, started.bank: {reject: ACCOUNT_CLOSED}}
    expect:
      started: [{name: wallet}, {name: bank}]
      variables: {notice: NOT_PAID}
      balances: {withdrawals: 30}

  - name: a customer without a wallet is paid at the bank
    variables:
      customData: [{key: bankAccount, value: "0123456789"}]
    expect: {started: [{name: bank}]}

  - name: nothing is paid out without funds
    payment: {amount: 5000 USD}
    expect: {state: ABORTED, code: INSUFFICIENT_FUNDS, started: []}

  - name: any other transfer is left as it is
    payment: {payeeTenant: bluebank, payee: "MSISDN:27713803912"}
    expect: {state: COMMITTED, started: []}
