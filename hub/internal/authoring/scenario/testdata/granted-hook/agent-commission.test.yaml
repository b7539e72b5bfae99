settings: init
tenants:
  greenbank:
    hooks: {payee: {notification: {process: agent-commission}}}
    grants:
      - process: agent-commission
        version: v1
        payer: commissions
        payees: [{type: ACCOUNT_ID, id: agent-1, institution: greenbank}]
        limit: {period: day, amount: "5.00", currency: USD}
    accounts:
      commissions: {balance: 100 USD}
      agent-1: {balance: 500 USD}
      agent-2: {balance: 0 USD}
payment: {amount: 250.99 USD, payeeTenant: greenbank, payee: "ACCOUNT_ID:agent-1"}

cases:
  - name: a withdrawal earns a commission, and the commission earns none
    steps: [advance: 1m]
    expect:
      state: COMMITTED
      started: [{name: commission, amount: 2.50 USD, payer: commissions, state: COMMITTED}]
      balances: {green-1: 749.01, agent-1: 753.49, commissions: 97.50}

  - name: a refund to the agent earns none
    payment: {amount: 200 USD, payer: "ACCOUNT_ID:agent-1", payee: "MSISDN:27710101999"}
    steps:
      - refund: {}
      - advance: 1m
    expect: {payments: [COMMITTED, COMMITTED], started: [], balances: {agent-1: 500, commissions: 100}}

  - name: a withdrawal that fails earns none
    payment: {amount: 5000 USD}
    steps: [advance: 1m]
    expect: {state: ABORTED, started: []}

  - name: the grant limits each day's commissions
    payment: {amount: 300 USD}
    steps:
      - advance: 1m
      - pay: {}
      - advance: 24h
      - pay: {}
      - advance: 1m
    expect:
      payments: [COMMITTED, COMMITTED, COMMITTED]
      started: [{state: COMMITTED}, {state: ABORTED, code: LIMIT_EXCEEDED}, {state: COMMITTED}]
      balances: {agent-1: 1406, commissions: 94}

  - name: an agent outside the grant earns none
    payment: {payee: "ACCOUNT_ID:agent-2"}
    steps: [advance: 1m]
    expect: {state: COMMITTED, started: [], visited: [not_granted]}
