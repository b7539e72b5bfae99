# Run with: payhub flow test DIR. The scheme is mocked: its requests are jobs, and its callbacks are messages.
flow: mojaloop-transfer
tenants: {greenbank: {scheme: mojaloop}}
payment: {amount: 10.50 USD}
mocks:
  mojaloop.party.request: &sent {complete: {result: {outcome: done}}}
  mojaloop.quote.request: {complete: {result: {outcome: done, quoteId: quote-1}}}
  mojaloop.transfer.prepare: *sent
  mojaloop.transfer.query: *sent

cases:
  - name: the hold is booked when the scheme commits
    steps:
      - publish: &party
          name: mojaloop.parties
          key: greenbank/MSISDN/27713803912
          variables: {answer: {outcome: done, fspId: bluebank, name: Ben Blue}}
      - publish: &quote
          name: mojaloop.quotes
          key: greenbank/quote-1
          variables:
            answer: {outcome: done, transferAmount: {amount: "10.5", currency: USD}, expiration: "2030-01-02T00:00:00Z", condition: C1}
      - expect: {state: RESERVED, held: {green-1: 10.50}}
      - publish: &committed
          name: mojaloop.transfers
          key: greenbank/payment-1
          variables: {answer: {outcome: done, state: COMMITTED, condition: C1}}
    expect: &paid {state: COMMITTED, balances: {green-1: 989.50}}

  - name: the hold is released when the scheme aborts
    steps:
      - publish: *party
      - publish: *quote
      - publish: {name: mojaloop.transfers, key: greenbank/payment-1, variables: {answer: {outcome: done, state: ABORTED}}}
    expect: {state: ABORTED, balances: {green-1: 1000}}

  - name: the money stays held while the scheme is silent
    steps:
      - publish: *party
      - publish: *quote
      - advance: 1h
      - expect: {state: IN_DOUBT, held: {green-1: 10.50}, visited: [query_transfer]}
      - publish: *committed
    expect: *paid

  - name: a wrong fulfilment is never a success
    steps:
      - publish: *party
      - publish: *quote
      - publish: {name: mojaloop.transfers, key: greenbank/payment-1, variables: {answer: {outcome: done, state: COMMITTED, condition: C2}}}
    expect: {state: IN_DOUBT, held: {green-1: 10.50}}

  - name: the party lookup times out
    steps: [advance: 1m]
    expect: {state: ABORTED, code: TIMEOUT}

  - name: the quote times out
    steps: [publish: *party, advance: 1m]
    expect: {state: ABORTED, code: TIMEOUT}

  - name: the payer has insufficient funds
    tenants: {greenbank: {accounts: {green-1: {balance: 10 USD}}}}
    steps: [publish: *party, publish: *quote]
    expect: {state: ABORTED, code: INSUFFICIENT_FUNDS, notVisited: [prepare_transfer]}

  - name: a fee is charged on top of the amount
    tenants:
      greenbank:
        hooks: {payer: {fees: {decision: tariff}, feeAccount: fees}}
        accounts: {fees: {balance: 0 USD}}
    mocks: {tariff: {complete: {fee: 0.25}}}
    steps: [publish: *party, publish: *quote, publish: *committed]
    expect: {state: COMMITTED, balances: {green-1: 989.25, fees: 0.25}}
