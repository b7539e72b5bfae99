settings: init
tenants:
  greenbank:
    flows: {payment-transfer: granted}
    escrowAccounts: [escrow]
    accountAttributes: [tier]
    accounts:
      ann: {balance: 100 USD, attributes: {savings: ann-savings, creditLine: ann-credit, pooled: escrow, itself: ann, tier: "2"}}
      ann-savings: {balance: 0 USD}
      ann-credit: {balance: 200 USD, attributes: {tier: "9", secret: "not listed"}}
      ben: {balance: 100 USD}
      shop: {balance: 0 USD, attributes: {creditLine: shop-credit}}
      shop-credit: {balance: 0 USD}
      promotions: {balance: 20 USD}
      empty: {balance: 0 USD}
      escrow: {balance: 0 USD}
    grants:
      - {name: cashback, process: granted, from: {account: promotions}, to: payer, most: "5.00", limit: {period: day, amount: "8", currency: USD}}
      - {name: bonus, process: granted, from: {account: promotions}, to: payee, most: "5.00", limit: {period: day, amount: "8", currency: USD}}
      - {name: unfunded, process: granted, from: {account: empty}, to: payer, most: "5.00", limit: {period: day, amount: "8", currency: USD}}
      - {name: round-up, process: granted, from: payer, to: payer.savings, most: "1.00", limit: {period: day, amount: "8", currency: USD}}
      - {name: pooled, process: granted, from: payer, to: payer.pooled, most: "1.00", limit: {period: day, amount: "8", currency: USD}}
      - {name: itself, process: granted, from: payer, to: payer.itself, most: "1.00", limit: {period: day, amount: "8", currency: USD}}
      - {name: overdraft, process: granted, from: payer.creditLine, to: payer, most: "200", limit: {period: day, amount: "500", currency: USD}}
      - {name: small-overdraft, process: granted, from: payer.creditLine, to: payer, most: "5", limit: {period: day, amount: "8", currency: USD}}
      - {name: discount, process: granted, from: {account: promotions}, to: payer, most: "5", limit: {period: day, amount: "500", currency: USD}}
      - {name: repayment, process: granted, from: payee, to: payee.creditLine, most: "200", limit: {period: day, amount: "500", currency: USD}}
      - {name: euros, process: granted, from: {account: promotions}, to: payer, most: "5", limit: {period: day, amount: "8", currency: EUR}}
      - {name: elsewhere, process: other, from: {account: promotions}, to: payer, most: "5", limit: {period: day, amount: "8", currency: USD}}
payment: {amount: 50 USD, payer: "ACCOUNT_ID:ann", payee: "ACCOUNT_ID:shop", payeeTenant: greenbank}
mocks: {linger: {complete: {}}}

cases:
  - name: each refund takes back its share, rounded down, and earns nothing
    mocks: {plan: {complete: {after: [{name: a, grant: cashback, amount: 1}]}}}
    steps:
      - expect: {balances: {ann: 51, promotions: 19}}
      - refund: {amount: 16.99 USD}
      - expect: {balances: {ann: 67.66, promotions: 19.33}}
      - refund: {amount: 33.01 USD}
    expect: {balances: {ann: 100, promotions: 20, shop: 0}, started: [{name: a, payer: promotions, payee: "ACCOUNT_ID:ann"}]}

  - name: a start after a refund keeps only its share
    mocks: {plan: {complete: {after: [{name: a, grant: cashback, amount: 1}]}}, linger: [{fault: timeout}, {complete: {}}]}
    steps:
      - refund: {amount: 25 USD}
      - respond: {linger: {complete: {}}}
    expect: {balances: {ann: 75.50, promotions: 19.50}}

  - name: so does one that is under way during the refund
    mocks: {plan: {complete: {after: [{name: a, grant: cashback, amount: 1}]}}, started.a.payer.transfer: {fault: timeout}}
    steps:
      - refund: {}
      - respond: {started.a.payer.transfer: {fault: none}}
      - advance: 1m
    expect: {balances: {ann: 100, promotions: 20}, started: [{name: a, state: COMMITTED}]}

  - name: a refund leaves a party's own money where it is
    mocks: {plan: {complete: {after: [{name: a, grant: round-up, amount: 0.8}]}}}
    steps: [refund: {}]
    expect: {balances: {ann: 99.20, ann-savings: 0.80}}

  - name: an overdraft pays before the hold
    payment: {amount: 130 USD}
    mocks: {plan: {complete: {before: [{name: a, grant: overdraft, amount: 30, wait: true}]}}}
    expect: {state: COMMITTED, balances: {ann: 0, ann-credit: 170, shop: 130}}

  - name: an ABORTED payment gives every start back
    payment: {amount: 130 USD}
    mocks:
      plan: {complete: {before: [{name: a, grant: overdraft, amount: 20, wait: true}, {name: b, grant: overdraft, amount: 5, wait: true}]}}
    expect: {state: ABORTED, code: INSUFFICIENT_FUNDS, balances: {ann: 100, ann-credit: 200}}

  - name: and uses none of the limit
    payment: {amount: 130 USD}
    mocks: {plan: {complete: {before: [{name: a, grant: small-overdraft, amount: 5, wait: true}]}}}
    steps:
      - pay: {}
      - pay: {amount: 105 USD}
      - expect: {state: COMMITTED, balances: {ann: 0, ann-credit: 195}}
      - pay: {amount: 5 USD}
    expect: {balances: {ann: 0, ann-credit: 195}, visited: [LIMIT_EXCEEDED]}

  - name: a fixed account pays nothing before the hold, so a burst cannot spend it on other payments
    payment: {amount: 14 USD}
    tenants: {greenbank: {accounts: {promotions: {balance: 1000 USD}}}}
    mocks: {plan: {complete: {before: [{name: a, grant: discount, amount: 5, wait: true}]}}}
    steps: [pay: {times: 9}]
    expect: {started: [], visited: [NOT_ADMITTED], balances: {ann: 100, shop: 0, promotions: 1000}}

  - name: a flow starts a payment on day 91
    mocks: {plan: {complete: {after: [{name: a, grant: cashback, amount: 1}]}}, linger: {fault: timeout}}
    steps:
      - advance: 2184h
      - respond: {linger: {complete: {}}}
    expect: {started: [{name: a, state: COMMITTED}], balances: {ann: 51, promotions: 19}}

  - name: a start is given back also if it commits after its parent was cancelled
    mocks: {plan: {complete: {before: [{name: a, grant: overdraft, amount: 20, wait: true}]}}, started.a.payer.transfer: {fault: timeout}}
    steps:
      - cancel: true
      - respond: {started.a.payer.transfer: {fault: none}}
      - advance: 1m
    expect: {state: ABORTED, balances: {ann: 100, ann-credit: 200}, started: [{name: a, state: COMMITTED}]}

  - name: no other grant pays before the hold
    mocks: {plan: {complete: {before: [{name: a, grant: bonus, amount: 1}]}}}
    expect: {state: ABORTED, visited: [NOT_ADMITTED], started: []}

  - name: the payee's side pays from the credit, and a refund gets only the rest
    mocks: {plan: {complete: {after: [{name: a, grant: repayment, amount: 30}]}}}
    steps:
      - refund: {amount: 21 USD}
      - refund: {amount: 20 USD}
    expect: {balances: {shop: 0, shop-credit: 30, ann: 70}}

  - name: one name is one payment
    mocks: {plan: {complete: {after: [{name: a, grant: cashback, amount: 1}, {name: a, grant: cashback, amount: "1.00"}]}}}
    expect: {balances: {ann: 51}, visited: [done]}

  - name: the starts of one payment share most
    mocks: {plan: {complete: {after: [{name: a, grant: cashback, amount: 3}, {name: b, grant: cashback, amount: 2.01}]}}}
    expect: {balances: {ann: 53}, visited: [LIMIT_EXCEEDED]}

  - name: and the party's leg
    payment: {amount: 0.20 USD}
    mocks: {plan: {complete: {after: [{name: a, grant: round-up, amount: 0.8}]}}}
    expect: {state: COMMITTED, started: [], visited: [LIMIT_EXCEEDED]}

  - name: the limit counts for each pair of accounts, and for a period
    payment: {amount: 10 USD}
    mocks: {plan: {complete: {after: [{name: a, grant: cashback, amount: 5}]}}}
    steps:
      - pay: {}
      - expect: {balances: {ann: 85}, visited: [LIMIT_EXCEEDED]}
      - pay: {payer: "ACCOUNT_ID:ben"}
      - advance: 24h
      - pay: {}
    expect: {balances: {ann: 80, ben: 95, promotions: 5}}

  - name: the started payment counts against no limit of its payer
    tenants: {greenbank: {payerLimits: [{period: day, count: 1}]}}
    mocks: {plan: {complete: {after: [{name: a, grant: round-up, amount: 1}]}}}
    expect: {balances: {ann-savings: 1}}

  - name: an account that cannot pay leaves the parent as it is
    mocks: {plan: {complete: {after: [{name: a, grant: unfunded, amount: 1}]}}}
    expect: {state: COMMITTED, started: [{name: a, state: ABORTED, code: INSUFFICIENT_FUNDS}]}

  - name: a flow cannot choose an end
    mocks: {plan: {complete: {after: [{name: a, grant: cashback, amount: 1, payee: {partyIdType: ACCOUNT_ID, partyIdentifier: ben}}]}}}
    expect: {started: [], incident: a named grant chooses both accounts}

  - name: nor use the grant of another process
    mocks: {plan: {complete: {after: [{name: a, grant: elsewhere, amount: 1}]}}}
    expect: {started: [], incident: has no grant}

  - name: nor one in another currency
    mocks: {plan: {complete: {after: [{name: a, grant: euros, amount: 1}]}}}
    expect: {started: [], visited: [CURRENCY_MISMATCH]}

  - name: an end needs its attribute
    payment: {payer: "ACCOUNT_ID:ben"}
    mocks: {plan: {complete: {after: [{name: a, grant: round-up, amount: 1}]}}}
    expect: {state: COMMITTED, started: [], visited: [NOT_ADMITTED]}

  - name: an end is no escrow account
    mocks: {plan: {complete: {after: [{name: a, grant: pooled, amount: 1}]}}}
    expect: {started: [], visited: [NOT_ADMITTED]}

  - name: the two ends differ
    mocks: {plan: {complete: {after: [{name: a, grant: itself, amount: 1}]}}}
    expect: {started: [], visited: [NOT_ADMITTED]}

  - name: an end is at the flow's tenant
    payment: {payee: "MSISDN:27713803912", payeeTenant: bluebank}
    mocks: {plan: {complete: {after: [{name: a, grant: bonus, amount: 1}]}}}
    expect: {state: COMMITTED, started: [], visited: [NOT_ADMITTED]}

  - name: a payment into escrow earns nothing
    payment: {payee: "ACCOUNT_ID:escrow"}
    mocks: {plan: {complete: {after: [{name: a, grant: cashback, amount: 1}]}}}
    expect: {state: COMMITTED, started: [], visited: [NOT_ADMITTED]}

  - name: a called process names no grant
    tenants: {greenbank: {flows: {payment-transfer: calls-granted}}}
    mocks: {plan: {complete: {after: [{name: a, grant: cashback, amount: 1}]}}}
    expect: {started: [], incident: "only a payment's own flow"}

  - name: and reads no balance
    tenants: {greenbank: {flows: {payment-transfer: calls-granted}}}
    mocks: {plan: {complete: {read: [{of: payer}]}}}
    expect: {incident: "only a payment's own flow"}

  - name: and no tally
    tenants: {greenbank: {flows: {payment-transfer: calls-granted}}}
    mocks: {plan: {complete: {count: [{name: t, key: a, window: PT10M}]}}}
    expect: {incident: "neither the payment's own flow nor one of its hooks"}

  - name: a balance has the attributes that the settings name
    mocks: {plan: {complete: {read: [{}, {of: payer.creditLine}]}}}
    expect:
      variables:
        balances_results:
          - {available: "100.00", currency: USD, attributes: {savings: ann-savings, creditLine: ann-credit, pooled: escrow, itself: ann, tier: "2"}}
          - {available: "200.00", currency: USD, attributes: {tier: "9"}}

  - name: a flow reads no balance at another tenant
    payment: {payee: "MSISDN:27713803912", payeeTenant: bluebank}
    mocks: {plan: {complete: {read: [{of: payee}]}}}
    expect: {state: ABORTED, visited: [NOT_ADMITTED]}

  - name: nor that of an account of its choice
    mocks: {plan: {complete: {read: [{of: promotions}]}}}
    expect: {incident: Correct the model}

  - name: a tally counts a payment once, leaves out the ABORTED ones and refunds, and slides
    payment: {amount: 10 USD}
    mocks: {plan: {complete: {count: [{name: t, key: [a, 1], window: PT10M}, {name: t, key: [a, 1], window: PT10M}]}}}
    steps:
      - pay: {amount: 1000 USD}
      - advance: 6m
      - pay: {amount: 2 USD}
      - refund: {}
      - pay: {amount: 3 USD}
      - expect: {variables: {tallies_results: [&three {count: 3, sum: "15.00", currency: USD, committed: {count: 2, sum: "12.00"}}, *three]}}
      - advance: 5m
      - pay: {amount: 4 USD}
    expect: {variables: {tallies_results: [&later {count: 3, sum: "9.00", currency: USD, committed: {count: 2, sum: "5.00"}}, *later]}}

  - name: a null in a key is an incident
    mocks: {plan: {complete: {count: [{name: t, key: [a, null], window: PT10M}]}}}
    expect: {incident: request.key}
