settings: init
tenants:
  greenbank:
    hooks: {payer: {screening: [{process: code-by-sms, exempt: {refunds: true, starts: true}}]}}
payment: {amount: 500.01 USD}
mocks:
  send: {sent: "27710101999", response: {status: 200, body: {otp: "482913"}}}

cases:
  - name: a small payment needs no code
    payment: {amount: 500 USD}
    expect: {state: COMMITTED, notVisited: [send]}

  - name: the correct code lets the payment go ahead
    steps:
      - expect: {state: RECEIVED, asks: [code], balances: {green-1: 1000}}
      - confirm: {otp: "000000"}
      - expect: {state: RECEIVED, asks: [code]}
      - confirm: {otp: "482913"}
    expect: {state: COMMITTED, asks: [], balances: {green-1: 499.99, blue-1: 500.01}}

  - name: three wrong codes abort it
    steps: [confirm: {otp: "1"}, confirm: {otp: "2"}, confirm: {otp: "3"}]
    expect: {state: ABORTED, asks: [], balances: {green-1: 1000}}

  - name: no code aborts it
    steps: [advance: 5m]
    expect: {state: ABORTED, asks: [], balances: {green-1: 1000}}
