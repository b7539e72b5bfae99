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
    expect: {started: [{state: COMMITTED}, {state: COMMITTED}], notVisited: [failed]}

  - name: a month without funds does not stop the next
    mocks: {started.rent: {reject: INSUFFICIENT_FUNDS}}
    steps: [advance: 1416h]
    expect: {started: [{state: ABORTED}, {state: COMMITTED}], visited: [failed, paid]}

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
