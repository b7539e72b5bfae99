# Flows that add legs by tasks.
flow: marketplace
payment: {amount: 10.50 USD}
tenants:
  greenbank: {fees: {accounts: {USD: fees}}, accounts: {fees: {balance: 0 USD}}}
  bluebank: {accounts: {agent: {balance: 0 USD}}}

cases:
  - name: the headers map a response, and a fee and a split are legs
    mocks: {rates: {response: {status: 200, body: {percent: 1, share: 2}}}}
    expect:
      state: COMMITTED
      fee: 0.11
      variables: {feeRate: 0.01, raw: {status: 200}, body: null}
      legs: {payer: {amount: 10.61}, payee: {amount: 8.50}, fee: {amount: 0.11, account: fees}, split: {amount: 2, account: agent}}
      balances: {green-1: 989.39, blue-1: 8.50, fees: 0.11, agent: 2}

  - name: complete sets the variables as they are, and an amount may be a string
    mocks: {rates: {complete: {feeRate: 0, share: "0.50"}}}
    expect: {state: COMMITTED, variables: {raw: null}, legs: {payer: {}, payee: {amount: 10}, split: {}}}

  - name: a fee of 150 % exceeds the default bound
    mocks: {rates: {response: {body: {percent: 150, share: 2}}}}
    expect: {state: ABORTED, code: INVALID_LEG, balances: {green-1: 1000}}

  - name: a split of the whole amount replaces the payee
    mocks: {rates: {response: {body: {percent: 0, share: 10.50}}}}
    expect: {state: COMMITTED, legs: {payer: {}, payee: {amount: 10.50}}, balances: {blue-1: 0}}

  - name: a split cannot take more than the amount
    mocks: {rates: {response: {body: {percent: 0, share: 10.51}}}}
    expect: {state: ABORTED, code: INVALID_LEG, balances: {green-1: 1000}}
---
flow: remittance
payment: {amount: 10 USD, payee: "ACCOUNT_ID:blue-eur"}
variables: {customData: {rate: 0.9}}
tenants:
  greenbank:
    accounts: {usd: {balance: 0 USD}, eur: {balance: 100 EUR}}
    checks: {exchangeRates: [{from: USD, to: EUR, min: "0.5", max: "2"}]}
  bluebank: {accounts: {blue-eur: {balance: 0 EUR}}}

cases:
  - name: an exchange balances in each currency
    expect:
      state: COMMITTED
      legs: {payer: {amount: 10 USD}, sold: {amount: 10 USD}, bought: {amount: 9 EUR}, payee: {amount: 9 EUR}}
      balances: {green-1: 990, usd: 10, eur: 91, blue-eur: 9}

  - name: a rate that is 100 times too high moves nothing
    payment: {amount: 1 USD}
    variables: {customData: {rate: 90}}
    expect: {incident: checks.exchangeRates, balances: {green-1: 1000, eur: 100}}

  - name: a tenant without bands makes no exchange
    tenants: {greenbank: {checks: {exchangeRates: []}}}
    expect: {incident: checks.exchangeRates, balances: {green-1: 1000, eur: 100}}

  - name: a rejection that nothing catches leaves the hold open
    mocks: {payee.credit: {reject: ACCOUNT_CLOSED}}
    expect: {state: IN_DOUBT, incident: ACCOUNT_CLOSED, held: {green-1: 10, eur: 9}}

  - name: a flow cannot skip a hook
    tenants: {greenbank: {hooks: {payer: {screening: {decision: screening}}}}}
    expect: {incident: HOOK_FAILED, balances: {green-1: 1000}}
---
flow: payment-collection
payment: {amount: 10 USD, payerRail: acme}
tenants:
  bluebank:
    suspenseAccounts: {USD: suspense}
    accounts:
      suspense: {balance: 0 USD}
cases:
  - name: a cancelled collection that its payer approves goes to suspense
    mocks:
      payer.collect: {fault: pending}
    steps:
      - cancel: true
      - respond: {payer.collect: {fault: none}}
    expect: {state: COMMITTED, balances: {blue-1: 0, suspense: 10}}
---
# After a pause, the hub looks the customers up again.
flow: pauses
payment: {amount: 10 USD}
cases:
  - name: a transfer waits before each money task
    steps: &pauses
      - advance: 5m
      - respond: {review: {complete: {}}}
      - advance: 10m
    expect: {state: COMMITTED, balances: {green-1: 990, blue-1: 10}}

  - name: a transfer inside one tenant waits
    payment: {payeeTenant: greenbank, payee: "ACCOUNT_ID:shop"}
    tenants: {greenbank: {accounts: {shop: {balance: 0 USD}}}}
    steps: *pauses
    expect: {state: COMMITTED, balances: {green-1: 990, shop: 10}}

  - name: a payout waits
    payment: {payeeRail: acme}
    steps: *pauses
    expect: {state: COMMITTED, balances: {green-1: 990}}

  - name: a collection waits
    payment: {payerRail: acme}
    steps: *pauses
    expect: {state: COMMITTED, balances: {blue-1: 10}}

  - name: a payment waits for its account system
    flow: payment-between-accounts
    mocks: {payer.hold: [{fault: unreachable}, {fault: unreachable}, {fault: unreachable}]}
    steps: [advance: 1m]
    expect: {state: COMMITTED, balances: {green-1: 990, blue-1: 10}}
