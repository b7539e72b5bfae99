# Run with: payhub flow test DIR. green-1 starts with 1000 USD and blue-1 with 0.
settings: init # what payhub init writes; or the path of your hub's payhub.yaml
flow: payment-between-accounts
payment: {amount: 10.50 USD}
tenants:
  greenbank:
    flows: {payment-transfer: payment-between-accounts}

cases:
  - name: a payment is held, credited and booked
    expect: &paid
      state: COMMITTED
      legs:
        payer: {amount: 10.50, account: green-1, state: done}
        payee: {amount: 10.50, account: blue-1, state: done}
      balances: {green-1: 989.50, blue-1: 10.50}

  - name: one account system transfers atomically
    tenants: {greenbank: {accounts: {green-2: {balance: 0 USD}}}}
    payment: {payeeTenant: greenbank, payee: "ACCOUNT_ID:green-2"}
    mocks: {payer.transfer: {fault: lost-response}}
    expect: {state: COMMITTED, notVisited: [reserve], balances: {green-1: 989.50, green-2: 10.50}}

  - name: the payer has insufficient funds
    payment: {amount: 1000.01 USD}
    expect: {state: ABORTED, code: INSUFFICIENT_FUNDS, balances: &unchanged {green-1: 1000, blue-1: 0}}

  - name: the payee is unknown
    payment: {payee: "MSISDN:27700000000"}
    expect: {state: ABORTED, code: PARTY_NOT_FOUND}

  - name: a lookup gets no response
    mocks: {payee.lookup: {fault: timeout}}
    steps:
      - expect: {state: RECEIVED}
      - advance: 1m
    expect: {state: ABORTED, code: TIMEOUT, balances: *unchanged}

  - name: a rejected credit releases the hold
    mocks: {payee.credit: {reject: ACCOUNT_CLOSED}}
    expect: {state: ABORTED, code: ACCOUNT_CLOSED, visited: [payment-settlement], balances: *unchanged}

  - name: lost requests and responses move the money once
    mocks:
      payer.hold: [fault: unreachable, fault: lost-response]
      payee.credit: {fault: lost-request}
      payer.book: {fault: lost-response}
    steps: [advance: 1m]
    expect: *paid

  - name: an unknown credit is in doubt until its account system responds
    mocks: {payee.credit: {fault: timeout}}
    steps:
      - expect: {state: RESERVED}
      - advance: 1m
      - expect: {state: IN_DOUBT, legs: {payer: {state: held}, payee: {state: open}}, held: {green-1: 10.50}}
      - respond: {payee.credit: {fault: none}}
    expect: *paid

  - name: a payment that is cancelled during its credit still completes
    mocks: {payee.credit: {fault: timeout}}
    steps:
      - cancel: true
      - expect: {held: {green-1: 10.50}}
      - respond: {payee.credit: {fault: none}}
    expect: *paid

  - name: a rejected booking is tried again
    mocks: {payer.book: {reject: ACCOUNT_FROZEN}}
    steps: [advance: 1m]
    expect: *paid
---
# The hooks are mocked decisions, so these cases need no model of them.
settings: init
flow: payment-between-accounts
payment: {amount: 10.50 USD}
tenants:
  greenbank:
    flows: {payment-transfer: payment-between-accounts}
    hooks: {payer: {fees: {decision: tariff}}}
    fees: {accounts: {USD: green-fees}}
    accounts: {green-fees: {balance: 0 USD}}
mocks: {tariff: {complete: {fee: 0}}}

cases:
  - name: the payer bears a fee, which is rounded half up
    mocks: {tariff: {complete: {fee: 0.105}}}
    expect:
      state: COMMITTED
      legs: {payer: {amount: 10.61}, payee: {amount: 10.50}, tariff: {amount: 0.11, account: green-fees, state: done}}
      balances: {green-1: 989.39, blue-1: 10.50, green-fees: 0.11}

  - name: a tenant can round half to even
    tenants: {greenbank: {fees: {rounding: half-even}}}
    mocks: {tariff: {complete: {fee: 0.105}}}
    expect: {state: COMMITTED, fee: 0.10, balances: {green-1: 989.40, green-fees: 0.10}}

  - name: the payee bears a fee
    mocks: {tariff: {complete: {fee: 0.25, feeBearer: PAYEE}}}
    expect: {state: COMMITTED, balances: {green-1: 989.50, blue-1: 10.25, green-fees: 0.25}}

  - name: both tenants charge a fee
    tenants:
      bluebank:
        hooks: {payee: {fees: {decision: merchant-tariff}}}
        fees: {accounts: {USD: blue-fees}, rounding: down}
        accounts: {blue-fees: {balance: 0 USD}}
    mocks: {tariff: {complete: {fee: 0.25}}, merchant-tariff: {complete: {fee: 0.159}}}
    expect:
      state: COMMITTED
      legs: {payer: {amount: 10.75}, payee: {amount: 10.35}, tariff: {amount: 0.25}, payeetariff: {amount: 0.15}}
      balances: {green-1: 989.25, blue-1: 10.35, green-fees: 0.25, blue-fees: 0.15}

  - name: an aborted payment is not charged
    mocks: {tariff: {complete: {fee: 0.25}}, payee.credit: {reject: ACCOUNT_CLOSED}}
    expect: {state: ABORTED, balances: {green-1: 1000, green-fees: 0}}

  - name: a rejected credit of a fee is tried again
    mocks: {tariff: {complete: {fee: 0.25}}, tariff.credit: {reject: ACCOUNT_FROZEN}}
    steps: [advance: 1m]
    expect: {state: COMMITTED, balances: {green-1: 989.25, green-fees: 0.25}}

  - name: a fee account that does not exist aborts the payment
    tenants: {greenbank: {fees: {accounts: {USD: missing}}}}
    mocks: {tariff: {complete: {fee: 0.25}}}
    expect: {state: ABORTED, code: HOOK_FAILED, balances: {green-1: 1000}}

  - name: a hook rejects the payment
    mocks: {tariff: {complete: {allowed: false}}}
    expect: {state: ABORTED, code: OVER_LIMIT, balances: {green-1: 1000}}

  - name: an error in the hooks rejects the payment
    tenants: {greenbank: {hooks: {payer: {screening: {decision: tariff}}}}}
    mocks: {hub.hooks.run: {error: BROKEN}}
    expect: {state: ABORTED, code: HOOK_FAILED, balances: {green-1: 1000}}
