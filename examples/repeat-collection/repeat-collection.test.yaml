settings: init
flow: repeat-collection
tenants:
  bluebank:
    flows: {rail-collection: repeat-collection}
    collectionRepeats: 2
    rails: [{id: wallets, kind: http, url: "https://wallets.example"}]
payment: {amount: 10 USD, payerRail: wallets, payer: "MSISDN:254700000002"}

cases:
  - name: a collection that is paid is not repeated
    steps: [advance: 72h]
    expect: {state: COMMITTED, started: [], balances: {blue-1: 10}}

  - name: the payer has the money on the second day
    mocks: {payer.collect: [&empty {reject: INSUFFICIENT_FUNDS}, fault: none]}
    steps:
      - advance: 23h
      - expect: {state: ABORTED, started: [], balances: {blue-1: 0}}
      - advance: 49h
    expect: {state: ABORTED, started: [state: COMMITTED], balances: {blue-1: 10}}

  - name: the third day is the last
    mocks: {payer.collect: [*empty, *empty, *empty]}
    steps: [advance: 120h]
    expect: {started: [state: ABORTED, state: ABORTED], balances: {blue-1: 0}}

  - name: a payer who declines is not prompted again
    mocks: {payer.collect: [*empty, reject: PAYER_REJECTED]}
    steps: [advance: 72h]
    expect: {started: [code: PAYER_REJECTED], balances: {blue-1: 0}}

  - name: a cancellation stops the repeats
    mocks: {payer.collect: *empty}
    steps: [cancel: true, advance: 72h]
    expect: {state: ABORTED, started: []}

  - name: the tenant's settings bound the repeats
    tenants: {bluebank: {collectionRepeats: 1}}
    mocks: {payer.collect: [*empty, *empty]}
    steps: [advance: 72h]
    expect: {started: [state: ABORTED], visited: [given_up]}
