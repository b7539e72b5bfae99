settings: init
tenants:
  greenbank:
    grants:
      - name: order
        process: customer-standing-order
        from: holder
        to: counterparty
        most: "500.00"
        limit: {period: month, amount: "600.00", currency: USD}

cases:
  - name: each date has one payment, although the opening is repeated
    steps:
      - open: &rent
          process: customer-standing-order
          key: rent
          holder: "MSISDN:27710101999"
          counterparty: "MSISDN:27713803912"
          institution: bluebank
          variables: {amount: 250, firstDate: "2030-01-03", months: 2}
      - open: *rent
      - expect: {state: ACTIVE, started: []}
      - advance: 48h
      - expect: {started: [{name: "2030-01-03", amount: 250 USD, payer: green-1, payee: "MSISDN:27713803912", state: COMMITTED}]}
      - advance: 744h
    expect: {state: COMPLETED, started: [{state: COMMITTED}, {name: "2030-02-03", state: COMMITTED}], balances: {green-1: 500, blue-1: 500}}

  - name: a cancellation stops the later payments
    steps: [open: *rent, advance: 48h, cancel: true, advance: 744h]
    expect: {state: CANCELLED, started: [{state: COMMITTED}], balances: {green-1: 750, blue-1: 250}}

  - name: a month without funds does not stop the next
    tenants: {greenbank: {accounts: {green-1: {balance: 100 USD}}}, bluebank: {accounts: {employer: {balance: 200 USD}}}}
    steps:
      - open: *rent
      - advance: 48h
      - pay: {amount: 200 USD, tenant: bluebank, payer: "ACCOUNT_ID:employer", payee: "MSISDN:27710101999"}
      - advance: 744h
    expect: {started: [{code: INSUFFICIENT_FUNDS}, {state: COMMITTED}], balances: {green-1: 50, blue-1: 250}}

  - name: an amount beyond the grant pays nothing
    steps:
      - open:
          process: customer-standing-order
          counterparty: "MSISDN:27713803912"
          institution: bluebank
          variables: {amount: 499.01, firstDate: "2030-01-02", months: 1}
      - advance: 24h
    expect: {state: COMPLETED, started: [], visited: [skip], balances: {green-1: 1000}}
