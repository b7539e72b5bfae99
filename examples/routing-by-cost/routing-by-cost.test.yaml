settings: init
tenants:
  greenbank:
    rails:
      - {id: wallets, kind: http, url: "https://wallets.example"}
      - {id: switch, kind: http, url: "https://switch.example"}
    routes: [{prefix: "2547", currency: USD, rails: [wallets, switch], decision: cheapest-rail}]
payment: {amount: 49.99 USD, payee: "MSISDN:254700000002"}

cases:
  - name: a small amount goes to the wallets
    expect: {state: COMMITTED, legs: {payer: {}, payee: {rail: wallets}}, balances: {green-1: 950.01}}

  - name: a large amount goes through the switch
    payment: {amount: 50 USD}
    expect: {state: COMMITTED, legs: {payer: {}, payee: {rail: switch}}, balances: {green-1: 950}}

  - name: the dearer rail pays if the cheaper one rejects the payout
    mocks: {payee.payout: {reject: LIMIT_EXCEEDED}}
    expect: {state: COMMITTED, legs: {payer: {}, payee: {rail: switch}}, balances: {green-1: 950.01}}
