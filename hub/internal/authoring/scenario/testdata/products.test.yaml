# The processes are the productModels of products_test.go.
settings: init
tenants:
  greenbank:
    fees: {accounts: {USD: fees}}
    escrowAccounts: [escrow]
    accounts:
      green-1: {attributes: {savings: savings}, balance: 1000 USD, alias: "MSISDN:27710101999"}
      ann: {balance: 100 USD}
      savings: {balance: 0 USD}
      shop: {balance: 0 USD}
      escrow: {balance: 0 USD}
      fees: {balance: 0 USD}
      tax: {balance: 0 USD}
      promotions: {balance: 100 USD}
    grants:
      - &gift {name: gift, process: gift, from: {account: promotions}, to: payer, most: "5", limit: {period: day, amount: "50", currency: USD}}
      - {<<: *gift, process: gift-by-count}
      - {<<: *gift, process: gift-of-excise}
      - {<<: *gift, process: gift-at-nine}
      - {<<: *gift, process: planned}
      - {<<: *gift, process: planned, name: of-payee, to: payee}
      - {<<: *gift, process: planned, name: welcome, limit: {period: ever, count: 1, currency: USD}}
  bluebank:
    fees: {accounts: {USD: blue-fees}}
    accounts: {blue-fees: {balance: 0 USD}, blue-promotions: {balance: 100 USD}}
    grants:
      - {<<: *gift, from: {account: blue-promotions}, to: payee}
      - {<<: *gift, from: {account: blue-promotions}, to: payee, process: gift-by-count}
payment: {amount: 100 USD}
mocks: {pause: {complete: {}}}

cases:
  - name: each fee has its leg and its account, and a later hook reads it
    payment: &local {payee: "ACCOUNT_ID:shop", payeeTenant: greenbank}
    tenants:
      greenbank:
        hooks:
          payer:
            fees: &taxed [{process: flat-fee}, {decision: excise, id: excise, accounts: {USD: tax}}]
            committed: {process: gift-of-excise}
    expect:
      legs: {payer: {amount: 101.20}, payee: {amount: 100}, tariff: {amount: 1, account: fees}, excise: {amount: 0.20, account: tax}}
      started: [{amount: 0.20 USD, state: COMMITTED}]

  - name: a refund returns the fees only on request
    payment: *local
    tenants: {greenbank: {hooks: {payer: {fees: *taxed}}}}
    steps:
      - refund: {}
      - expect: {balances: {green-1: 998.80, fees: 1, tax: 0.20}}
      - pay: {}
      - refund: {returnFees: true}
    expect: {balances: {green-1: 998.80, fees: 1, tax: 0.20, shop: 0}}

  - name: a fee with accounts of its own never goes to the tenant's
    tenants: {greenbank: {hooks: {payer: {fees: {process: flat-fee, accounts: {EUR: tax}}}}}}
    expect: {state: ABORTED, code: HOOK_FAILED}

  - name: the fees share one bound
    payment: {amount: 4.40 USD}
    tenants: {greenbank: {hooks: {payer: {fees: *taxed}}}}
    expect: {state: ABORTED, code: HOOK_FAILED, balances: {green-1: 1000}}

  - name: two tenants may give their fees one id
    tenants:
      greenbank: {hooks: {payer: {fees: {process: flat-fee, id: levy}}}}
      bluebank: {hooks: {payee: {fees: {process: flat-fee, id: levy}}}}
    expect: {state: COMMITTED, balances: {green-1: 899, fees: 1, blue-1: 99, blue-fees: 1}}

  - name: the first rejection ends a payment, also in a burst
    tenants: {greenbank: {hooks: {payer: {screening: [{process: at-most-two}], fees: [{process: flat-fee}]}}}}
    payment: {amount: 10 USD}
    steps: [pay: {times: 4}]
    expect: {code: SCREENING_REJECTED, balances: {blue-1: 20, fees: 2}}

  - name: each tenant has its own tallies
    tenants:
      greenbank: {hooks: {payer: {fees: {process: fee-by-count}}}}
      bluebank: {hooks: {payee: {screening: {process: at-most-two}}}}
    steps:
      - pay: *local
      - pay: *local
      - pay: {}
      - pay: {}
    expect: {payments: [COMMITTED, COMMITTED, COMMITTED, COMMITTED, ABORTED], code: PAYEE_REJECTED, balances: {fees: 0.10}}

  - name: a process on both sides reads no tally
    tenants:
      greenbank: {hooks: {payer: {screening: {process: at-most-two}}}}
      bluebank: {hooks: {payee: {screening: {process: at-most-two}}}}
    expect: {state: RECEIVED, incident: on both sides}

  - name: a key with the local month starts again at local midnight
    tenants: {greenbank: {hooks: {payer: {fees: {process: fee-by-month}}}}}
    steps:
      - advance: 728h
      - pay: {}
      - expect: {balances: {fees: 1}}
      - advance: 1h
      - pay: {}
    expect: {state: COMMITTED, balances: {fees: 1}}

  - name: a timer waits for a local time
    tenants: {greenbank: {hooks: {payer: {committed: {process: gift-at-nine}}}}}
    steps:
      - advance: 17h59m
      - expect: {started: []}
      - advance: 1m
    expect: {started: [{state: COMMITTED}]}

  - name: a hook of each tenant pays its own customer, and a refund takes both back
    tenants:
      greenbank: {hooks: {payer: {committed: {process: gift}}}}
      bluebank: {hooks: {payee: {committed: {process: gift}}}}
    steps:
      - expect: {balances: {green-1: 901, promotions: 99, blue-1: 101, blue-promotions: 99}}
      - refund: {amount: 50 USD}
    expect: {balances: {green-1: 950.50, promotions: 99.50, blue-1: 50.50, blue-promotions: 99.50}}

  - name: a start after a refund keeps only its share
    tenants: {greenbank: {hooks: {payer: {committed: {process: gift-at-nine}}}}}
    steps: [refund: {amount: 25 USD}, advance: 18h]
    expect: {balances: {green-1: 925.75, promotions: 99.25}}

  - name: a payment counts once, although its hook outlasts its flow and many later payments
    payment: {amount: 1 USD}
    tenants: {greenbank: {hooks: {payer: {fees: {process: fee-by-count}, committed: {process: gift-by-count}}}, fees: {maxFlat: {USD: "5"}}}}
    mocks: {pause: {fault: timeout}}
    steps:
      - pay: {times: 20}
      - pay: {times: 20}
      - respond: {pause: {complete: {}}}
    expect: {started: [{amount: 0.41 USD}]}

  - name: a failed payment, one into escrow, a refund and a started payment start no hook
    tenants: {greenbank: {hooks: {payer: {committed: {process: gift}}}}}
    payment: {amount: 5000 USD}
    steps:
      - pay: {amount: 10 USD, payee: "ACCOUNT_ID:escrow", payeeTenant: greenbank}
      - expect: {payments: [ABORTED, COMMITTED], notVisited: [gift]}
      - pay: {amount: 10 USD, payee: "ACCOUNT_ID:shop", payeeTenant: greenbank}
      - refund: {}
    expect: {started: [{state: COMMITTED}], balances: {green-1: 990, promotions: 100}}

  - name: one hook's incident stops no other hook, and a called process names no grant
    tenants: {greenbank: {hooks: {payer: {committed: [{process: calls-gift}, {process: gift}]}}}}
    expect: {state: COMMITTED, started: [{amount: 1 USD}], incident: "no process that they call"}

  - name: once for ever, in a burst, after a refund and in another year
    payment: {amount: 10 USD, payer: "ACCOUNT_ID:ann"}
    tenants: {greenbank: &both {hooks: {payer: {committed: {process: planned}}, payee: {committed: {process: planned}}}}}
    mocks: {plan: {complete: {wanted: {name: a, grant: welcome, amount: 5}}}}
    steps:
      - pay: {payer: "MSISDN:27710101999", times: 10}
      - expect: {balances: {ann: 95, green-1: 905, promotions: 90}}
      - pay: {}
      - refund: {}
      - advance: 9000h
      - pay: [{}, {payer: "MSISDN:27710101999"}]
    expect: {balances: {ann: 85, green-1: 895, promotions: 90}}

  - name: a start that has failed does not use up that once
    tenants: {greenbank: *both}
    mocks: {plan: {complete: {wanted: {name: a, grant: welcome, amount: 5}}}, started.a.payer.transfer: {reject: ACCOUNT_FROZEN}}
    steps:
      - expect: {balances: {promotions: 100}}
      - pay: {}
    expect: {balances: {promotions: 95}}

  - name: a hook uses no grant of the other side
    payment: *local
    tenants: {greenbank: *both}
    mocks: {plan: {complete: {wanted: {name: a, grant: of-payee, amount: 1}}}}
    expect: {started: [{payee: "ACCOUNT_ID:shop"}], incident: "this is a hook of the payer"}

  - name: a worker chooses no end, tenant or side
    tenants: {greenbank: *both}
    mocks:
      plan:
        - complete: {wanted: {name: a, grant: gift, amount: 1, payee: {partyIdType: ACCOUNT_ID, partyIdentifier: ann}}}
        - complete: {wanted: {name: a, grant: gift, amount: 1}, role: payee, tenantId: bluebank, payment: {payerAccount: ann}}
    steps: [pay: {}]
    expect: {started: [{payer: promotions, payee: "ACCOUNT_ID:green-1"}], incident: a named grant chooses both accounts}

  - name: a hook has no grant of the other tenant
    tenants: {bluebank: {hooks: {payee: {committed: {process: planned}}}}, greenbank: *both}
    mocks: {plan: [{fault: timeout}, {complete: {wanted: {name: a, grant: of-payee, amount: 1}}}]}
    expect: {started: [], incident: has no grant}

  - name: a start after the engine has forgotten the payment is not admitted
    tenants: {greenbank: *both}
    mocks: {plan: {fault: timeout}}
    steps:
      - advance: 2184h
      - respond: {plan: {complete: {wanted: {name: a, grant: gift, amount: 1}}}}
    expect: {started: [], visited: [rejected]}

  - name: a hook reads the balances of its own side, and of no other
    payment: *local
    tenants: {greenbank: {accountAttributes: [savings], hooks: {payer: {committed: {process: reads}}}}}
    mocks: {plan: [{complete: {wanted: {of: payer.savings}}}, {complete: {wanted: {of: payee}}}]}
    steps:
      - expect: {notVisited: [rejected]}
      - pay: {}
    expect: {incident: "reads only that side's accounts"}

  - name: a tally keeps an ABORTED payment that may still succeed
    payment: {amount: 10 USD, payee: "MSISDN:254700000001", payeeRail: acme}
    tenants:
      greenbank: {rails: [{id: acme, kind: http, url: "https://acme.example"}], hooks: {payer: {screening: {process: at-most-two}}}}
    mocks: {payee.payout: {fault: timeout}}
    steps:
      - advance: 10m
      - decide: rejected
      - advance: 1m
      - pay: {}
      - pay: {}
    expect: {payments: [ABORTED, COMMITTED, ABORTED], code: SCREENING_REJECTED}
