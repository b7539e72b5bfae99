settings: init
flow: payment-between-accounts
tenants:
  greenbank:
    hooks: {payer: {fees: {decision: fees-and-limits}}}
    fees: {accounts: {USD: fees}}
    accounts:
      fees: {balance: 0 USD}
      premium-1: {balance: 6000 USD}
      euro-1: {balance: 100 EUR}
  bluebank:
    accounts:
      euro-2: {balance: 0 EUR}

cases:
  - name: up to 5 USD is free
    payment: {amount: 5 USD}
    expect: {state: COMMITTED, balances: {green-1: 995, blue-1: 5, fees: 0}}

  - name: the fee is at least 0.25
    payment: {amount: 6 USD}
    expect: {state: COMMITTED, fee: 0.25, balances: {green-1: 993.75, blue-1: 6, fees: 0.25}}

  - name: 1.5 % is rounded half up
    payment: {amount: 33 USD}
    expect: {state: COMMITTED, fee: 0.50}

  - name: the basic limit is 100 USD
    payment: {amount: 100.01 USD}
    expect: {state: ABORTED, code: OVER_LIMIT, balances: {green-1: 1000}}

  - name: premium pays a flat fee
    payment: {amount: 5000 USD, payer: "ACCOUNT_ID:premium-1"}
    expect: {state: COMMITTED, fee: 0.25}

  - name: the premium limit is 5000 USD
    payment: {amount: 5000.01 USD, payer: "ACCOUNT_ID:premium-1"}
    expect: {state: ABORTED, code: OVER_LIMIT}

  - name: other currencies are not allowed
    payment: {amount: 1 EUR, payer: "ACCOUNT_ID:euro-1", payeeTenant: bluebank, payee: "ACCOUNT_ID:euro-2"}
    expect: {state: ABORTED, code: OVER_LIMIT}
