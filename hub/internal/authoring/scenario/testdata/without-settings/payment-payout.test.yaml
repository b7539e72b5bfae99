# Run with: payhub flow test DIR. green-1 starts with 1000 USD, and the rail is a mock.
flow: payment-payout
payment: {amount: 10.50 USD, payeeRail: acme}

cases:
  - name: the hold is booked when the rail has paid
    mocks: {payee.payout: {fault: pending}}
    steps:
      - advance: 10m
      - expect: {state: RESERVED, legs: {payer: {state: held}, payee: {state: open}}, held: {green-1: 10.50}}
      - respond: {payee.payout: {fault: none}}
    expect: &paid {state: COMMITTED, legs: {payer: {state: done}, payee: {amount: 10.50, state: done}}, balances: {green-1: 989.50}}

  - name: a rejected payout releases the hold
    mocks: {payee.payout: {fault: pending}}
    steps:
      - respond: {payee.payout: {reject: LIMIT_EXCEEDED}}
    expect: {state: ABORTED, code: LIMIT_EXCEEDED, balances: {green-1: 1000}}

  - name: the rail does not know the payee
    mocks: {payee.lookup: {reject: PARTY_NOT_FOUND}}
    expect: {state: ABORTED, code: PARTY_NOT_FOUND, notVisited: [reserve]}

  - name: a lost response is cleared up by a query
    mocks: {payee.payout: {fault: lost-response}}
    expect: *paid

  - name: a late success overrides an operator's decision
    mocks: {payee.payout: {fault: timeout}}
    steps:
      - advance: 1m
      - expect: {state: IN_DOUBT}
      - decide: rejected
      - expect: {state: ABORTED, balances: {green-1: 1000}}
      - respond: {payee.payout: {fault: none}}
    expect: *paid

  - name: the payer bears a fee
    tenants:
      greenbank:
        hooks: {payer: {fees: {decision: tariff}}}
        fees: {accounts: {USD: fees}, rounding: up}
        accounts: {fees: {balance: 0 USD}}
    mocks: {tariff: {complete: {fee: 0.101}}}
    expect:
      state: COMMITTED
      legs: {payer: {amount: 10.61}, payee: {amount: 10.50}, tariff: {amount: 0.11}}
      balances: {green-1: 989.39, fees: 0.11}
