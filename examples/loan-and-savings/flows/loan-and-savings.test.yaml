settings: init
flow: loan-and-savings
payment: {amount: 100 USD, payerRail: acme, incoming: true, payeeTenant: greenbank, payee: "ACCOUNT_ID:loans:loan:1042"}
tenants:
  greenbank:
    flows: {incoming-payment: loan-and-savings}
    rails: [{id: acme, kind: http, url: "https://acme.example"}]
    accountSystems:
      - {id: loans, kind: http, url: "https://loans.example", attributes: [amountDue]}
      - {id: savings, kind: http, url: "https://savings.example"}
    suspenseAccounts: {USD: suspense}
    accounts:
      "loans:loan:1042": {balance: 0 USD, attributes: {amountDue: "60.00"}}
      "savings:1042": {balance: 0 USD}
      suspense: {balance: 0 USD}
cases:
  - name: the rest goes to savings
    expect:
      state: COMMITTED
      legs:
        payer: {amount: 100}
        payee: {amount: 60, account: "loans:loan:1042"}
        split: {amount: 40, account: "savings:1042"}
      balances: {"loans:loan:1042": 60, "savings:1042": 40}

  - name: less than is due stays on the loan
    payment: {amount: 25 USD}
    expect:
      state: COMMITTED
      balances: {"loans:loan:1042": 25, "savings:1042": 0}

  - name: everything goes to savings if nothing is due
    tenants:
      greenbank:
        accounts:
          "loans:loan:1042": {balance: 0 USD, attributes: {amountDue: "0.00"}}
    expect:
      state: COMMITTED
      legs:
        payer: {amount: 100}
        payee: {amount: 100, account: "savings:1042"}
      balances: {"loans:loan:1042": 0, "savings:1042": 100}

  - name: an account that is no loan gets everything
    payment: {payee: "ACCOUNT_ID:savings:1042"}
    expect:
      state: COMMITTED
      balances: {"savings:1042": 100}

  - name: a lost response credits the savings once
    mocks:
      split.credit: {fault: lost-response}
    steps:
      - advance: 1m
    expect:
      state: COMMITTED
      balances: {"loans:loan:1042": 60, "savings:1042": 40}

  - name: the rest goes to suspense if the savings reject it
    mocks:
      split.credit: {reject: ACCOUNT_CLOSED}
    steps:
      - advance: 1h
    expect:
      state: COMMITTED
      balances: {"loans:loan:1042": 60, "savings:1042": 0, suspense: 40}

  - name: everything goes to suspense if the borrower has no savings account
    payment: {payee: "ACCOUNT_ID:loans:loan:7"}
    tenants:
      greenbank:
        accounts:
          "loans:loan:7": {balance: 0 USD, attributes: {amountDue: "60.00"}}
    expect:
      state: COMMITTED
      balances: {"loans:loan:7": 0, suspense: 100}
