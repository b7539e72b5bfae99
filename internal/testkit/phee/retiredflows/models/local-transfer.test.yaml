# Run with: payhub flow test DIR. green-1 starts with 1000 USD and blue-1 with 0.
flow: local-transfer
payment: {amount: 10.50 USD}

cases:
  - name: a payment is held, credited and booked
    expect: &paid {state: COMMITTED, balances: {green-1: 989.50, blue-1: 10.50}}

  - name: the payer has insufficient funds
    payment: {amount: 1000.01 USD}
    expect: {state: ABORTED, code: INSUFFICIENT_FUNDS, balances: &unchanged {green-1: 1000, blue-1: 0}}

  - name: the payer is unknown
    payment: {payer: "MSISDN:27700000000"}
    expect: {state: ABORTED, code: PARTY_NOT_FOUND}

  - name: the payee is unknown
    payment: {payee: "MSISDN:27700000000"}
    expect: {state: ABORTED, code: PARTY_NOT_FOUND}

  - name: the quote is rejected
    mocks: {quote_transfer: {reject: ACCOUNT_FROZEN}}
    expect: {state: ABORTED, code: ACCOUNT_FROZEN}

  - name: the payer lookup times out
    mocks: {look_up_payer: {fault: timeout}}
    steps:
      - advance: 29s
      - expect: {state: RECEIVED}
      - advance: 1s
    expect: &timedOut {state: ABORTED, code: TIMEOUT, balances: *unchanged}

  - name: the payee lookup times out
    mocks: {look_up_payee: {fault: timeout}}
    steps: [advance: 30s]
    expect: *timedOut

  - name: the quote times out
    mocks: {quote_transfer: {fault: timeout}}
    steps: [advance: 30s]
    expect: *timedOut

  - name: a hold that times out is fenced by a release
    mocks: {hold_money: {fault: timeout}}
    steps: [advance: 1m]
    expect: *timedOut

  - name: the response to the hold is lost
    mocks: {hold_money: {fault: lost-response}}
    expect: *paid

  - name: a rejected credit releases the hold
    mocks: {credit_payee: {reject: ACCOUNT_CLOSED}}
    expect: &released {state: ABORTED, code: ACCOUNT_CLOSED, balances: *unchanged}

  - name: the payee is credited once although the response is lost
    mocks:
      credit_payee: {fault: lost-response}
      ams.status: {fault: lost-request}
    steps:
      - expect: {state: IN_DOUBT, balances: {blue-1: 10.50}, held: {green-1: 10.50}}
      - advance: 5s
    expect: *paid

  - name: a lost credit is sent again
    mocks: {credit_payee: {fault: lost-request}}
    steps: [advance: 5s]
    expect: *paid

  - name: an operator rejects a credit whose outcome is unknown, and it is reversed
    mocks:
      credit_payee: {fault: lost-response}
      ams.status: {fault: lost-request}
    steps:
      - publish: {name: operator-decision, key: "payment-1:credit", variables: {operator: {decision: rejected, reason: not wanted}}}
    expect: {state: ABORTED, balances: *unchanged}

  - name: a lost booking is sent again
    mocks: {book_hold: [fault: lost-request, fault: lost-response]}
    steps: [advance: 5s]
    expect: *paid

  - name: a lost release is sent again
    mocks:
      credit_payee: {reject: ACCOUNT_CLOSED}
      release_hold: [fault: lost-request, fault: lost-response]
    steps: [advance: 5s]
    expect: *released

---
flow: local-transfer
payment: {amount: 10.50 USD}
tenants:
  greenbank:
    hooks: {payer: {fees: {decision: tariff}, feeAccount: fees}}
    accounts: {fees: {balance: 0 USD}}
mocks:
  tariff: {complete: {fee: 0.25}}

cases:
  - name: a fee is charged on top of the amount
    expect: &charged {state: COMMITTED, fee: 0.25, balances: {green-1: 989.25, blue-1: 10.50, fees: 0.25}}

  - name: the payer must have the amount and the fee
    payment: {amount: 1000 USD}
    expect: {state: ABORTED, code: INSUFFICIENT_FUNDS}

  - name: a failed payment costs no fee
    mocks: {credit_payee: {reject: ACCOUNT_CLOSED}}
    expect: {state: ABORTED, balances: {green-1: 1000, fees: 0}}

  - name: a hook rejects the payment
    mocks: {tariff: {complete: {allowed: false}}}
    expect: {state: ABORTED, code: OVER_LIMIT, notVisited: [hold_money]}

  - name: a fee account that cannot be credited stops the payment
    mocks: {check_fee_account: {reject: ACCOUNT_CLOSED}}
    expect: {state: ABORTED, code: HOOK_FAILED, notVisited: [hold_money]}

  - name: the fee is credited once despite faults
    mocks:
      book_hold: {fault: lost-response}
      credit_fee: [reject: ACCOUNT_FROZEN, fault: lost-request, fault: lost-response]
    steps:
      - expect: {state: RESERVED, balances: {green-1: 989.25, fees: 0}}
      - advance: 2h
    expect: *charged
