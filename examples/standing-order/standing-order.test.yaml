settings: init
flow: standing-order
tenants:
  greenbank:
    grants:
      - process: standing-order
        version: v1
        payer: green-1
        payees: &landlord [{type: MSISDN, id: "27713803912", institution: bluebank}]
        limit: &monthly {period: month, amount: "250.00", currency: USD}

cases:
  - name: each month has one payment
    steps:
      - expect: {started: []}
      - advance: 744h
      - expect: {started: [{name: rent, amount: 250 USD, payer: green-1, payee: "MSISDN:27713803912"}], visited: [paid]}
      - advance: 672h
    expect: {started: [{state: COMMITTED}, {state: COMMITTED}], notVisited: [failed], balances: {green-1: 500, blue-1: 500}}

  - name: a month without funds does not stop the next
    tenants: {greenbank: {accounts: {green-1: {balance: 100 USD}}}, bluebank: {accounts: {employer: {balance: 200 USD}}}}
    steps:
      - advance: 744h
      - pay: {amount: 200 USD, tenant: bluebank, payer: "ACCOUNT_ID:employer", payee: "MSISDN:27710101999"}
      - advance: 672h
    expect: {started: [{code: INSUFFICIENT_FUNDS}, {state: COMMITTED}], visited: [failed, paid], balances: {green-1: 50}}

  - name: the limit holds
    tenants:
      greenbank:
        grants:
          - {process: standing-order, version: v1, payer: green-1, payees: *landlord, limit: {period: month, amount: "249.99", currency: USD}}
    steps: [advance: 744h]
    expect: {started: [{state: ABORTED}], visited: [failed]}

  - name: a payee outside the grant gets nothing
    tenants:
      greenbank:
        grants:
          - {process: standing-order, version: v1, payer: green-1, payees: [{type: MSISDN, id: "27710000000"}], limit: *monthly}
    steps: [advance: 744h]
    expect: {started: [], visited: [rejected]}

  - name: another version waits for its grant
    tenants:
      greenbank:
        grants:
          - {process: standing-order, version: v0, payer: green-1, payees: *landlord, limit: *monthly}
    steps: [advance: 744h]
    expect: {started: [], incident: has no grant}
