settings: init
tenants:
  greenbank:
    accounts: {loans: {balance: 1000 USD}}
    grants:
      - {name: purchase, process: instalments, from: {account: loans}, to: counterparty, most: "200.00", limit: &monthly {period: month, amount: "200.00", currency: USD}}
      - {name: instalment, process: instalments, from: holder, to: {account: loans}, most: "70.00", limit: *monthly}
      - {name: excess, process: instalments, from: {account: loans}, to: holder, most: "200.00", limit: *monthly}

cases:
  - name: the shop is paid at once, and the holder pays in three parts
    steps:
      - open: &purchase {process: instalments, counterparty: "MSISDN:27713803912", institution: bluebank, variables: {price: 100}}
      - expect: {state: ACTIVE, balances: {loans: 900, green-1: 1000, blue-1: 100}}
      - advance: 2170h
    expect:
      state: COMPLETED
      started: [{name: purchase, payer: loans}, {name: instalment 1, amount: 33.34 USD}, {amount: 33.34 USD}, {amount: 33.32 USD}]
      balances: {loans: 1000, green-1: 900, blue-1: 100}

  - name: a refund of all ends the loan
    steps: [open: *purchase, refund: {of: purchase}, advance: 730h]
    expect: {visited: [settled], started: [{name: purchase}], balances: {loans: 1000, green-1: 1000, blue-1: 0}}

  - name: the holder gets back what a refund has made too much
    steps: [open: *purchase, advance: 730h, refund: {of: purchase, amount: 80 USD}, advance: 730h]
    expect:
      started: [{name: purchase}, {amount: 33.34 USD}, {name: excess, amount: 13.34 USD}]
      balances: {loans: 1000, green-1: 980, blue-1: 20}

  - name: a missed instalment is tried again
    tenants: {greenbank: {accounts: {green-1: {balance: 10 USD}}}}
    steps: [open: *purchase, advance: 1450h]
    expect: {state: ACTIVE, started: [{state: COMMITTED}, {code: INSUFFICIENT_FUNDS}, {name: instalment 2}], balances: {loans: 900, green-1: 10}}

  - name: the limit counts over all agreements of a holder
    steps: [open: *purchase, open: *purchase, open: *purchase]
    expect: {state: COMPLETED, started: [{state: COMMITTED}, {state: COMMITTED}, {code: LIMIT_EXCEEDED}], balances: {loans: 800, blue-1: 200}}

  - name: a price beyond the grant is declined
    steps:
      - open: {process: instalments, counterparty: "MSISDN:27713803912", institution: bluebank, variables: {price: 200.01}}
    expect: {state: COMPLETED, started: [], visited: [not_granted], balances: {loans: 1000}}
