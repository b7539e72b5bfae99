settings: init
allowNulls: []
tenants:
  greenbank:
    hooks: {payee: {committed: [{process: agent-commission}]}}
    accountAttributes: [agent]
    grants:
      - name: commission
        process: agent-commission
        from: {account: commissions}
        to: payee
        most: "5.00"
        limit: {period: day, amount: "5.00", currency: USD}
    accounts:
      commissions: {balance: 100 USD}
      agent-1: {balance: 500 USD, attributes: {agent: "yes"}}
      shop: {balance: 0 USD}
payment: {amount: 300.99 USD, payeeTenant: greenbank, payee: "ACCOUNT_ID:agent-1"}

cases:
  - name: a withdrawal earns a commission, and its refund takes that back
    steps:
      - expect:
          started: [{name: commission, amount: 3.00 USD, payer: commissions, state: COMMITTED}]
          balances: {green-1: 699.01, agent-1: 803.99, commissions: 97}
      - refund: {}
    expect: {balances: {green-1: 1000, agent-1: 500, commissions: 100}}

  - name: the grant limits an agent's day, and another payee earns nothing
    steps:
      - pay: {}
      - pay: {payee: "ACCOUNT_ID:shop"}
    expect: {payments: [COMMITTED, COMMITTED, COMMITTED], visited: [not_granted, none], balances: {commissions: 97}}
