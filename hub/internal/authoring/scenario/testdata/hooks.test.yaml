# The rules of hooks, as payment-hooks and fee-credit apply them to a flow without legs.
flow: local-transfer
payment: {amount: 10 USD}
tenants:
  greenbank:
    hooks: {payer: {fees: {process: hook}, feeAccount: "007"}}
    accounts: {007: {balance: 0 USD}}

cases:
  - name: unbound hooks start no process and no job
    tenants: {greenbank: {hooks: {}}}
    expect: {state: COMMITTED, notVisited: [run_hooks, hooks_passed, credit_fee, payment-notification], variables: {paymentHooks: null, hookFee: null}}

  - name: a fee may have trailing zeros
    mocks: {service: {complete: {fee: 0.2500}}}
    expect: {state: COMMITTED, fee: 0.25 USD, balances: {007: 0.25, green-1: 989.75}}

  - name: a fee may be a string
    tenants: {greenbank: {fees: {maxFlat: {USD: "10"}}}}
    mocks: {service: {complete: {fee: "10.0"}}}
    expect: {state: COMMITTED, balances: {007: 10}}

  - name: a fee of zero is none
    mocks: {service: {complete: {fee: 0.00}}}
    expect: {state: COMMITTED, notVisited: [credit_fee]}

  - name: a fee below the minor unit is rounded
    mocks: {service: {complete: {fee: 0.125}}}
    expect: {state: COMMITTED, fee: 0.13}

  - name: a negative fee
    mocks: {service: {complete: {fee: -1}}}
    expect: &failed {state: ABORTED, code: HOOK_FAILED, balances: {green-1: 1000}}

  - {name: a fee that overflows, mocks: {service: {complete: {fee: "92233720368547758.07"}}}, expect: *failed}
  - {name: no result, mocks: {service: {complete: {}}}, expect: *failed}
  - {name: allowed is a string, mocks: {service: {complete: {allowed: "false"}}}, expect: *failed}

  - name: a fee without a fee account
    tenants: {greenbank: {hooks: {payer: {fees: {process: hook}}}}}
    mocks: {service: {complete: {fee: 1}}}
    expect: *failed

  - name: a fee of the payee
    tenants: {bluebank: {hooks: {payee: {fees: {process: hook}}}}}
    mocks: {service: {complete: {fee: 1}}}
    expect: *failed

  - name: screening must return allowed
    tenants: {greenbank: {hooks: {payer: {screening: {process: hook}}}}}
    mocks: {service: {complete: {fee: 0}}}
    expect: *failed

  - name: one hook does not see the result of the one before
    tenants: {bluebank: {hooks: {payee: {screening: {process: hook}}}}}
    mocks: {service: [complete: {allowed: true}, complete: {}]}
    expect: *failed

  - name: a hook cannot change the payment
    mocks: {service: {complete: {allowed: true, amount: {amount: "1", currency: USD}, hookFee: {fee: 1}}}}
    expect: {state: COMMITTED, balances: {green-1: 990, blue-1: 10}}

  - name: processes and decisions run in order, and the fee survives later hooks
    tenants:
      greenbank: {hooks: {payer: {screening: {process: hook}, fees: {decision: fees-and-limits}, feeAccount: "007"}}}
      bluebank: {hooks: {payee: {screening: {process: hook}, fees: {process: hook}}}}
    mocks: {service: [&allowed {complete: {allowed: true}}, *allowed, *allowed]}
    expect: {state: COMMITTED, balances: {007: 0.25}}

  - name: a failing hook holds nothing
    mocks: {service: {fail: no connection}}
    expect: {state: RECEIVED, incident: no connection, balances: {green-1: 1000}}

  - name: a decision that is not deployed is an incident
    tenants: {greenbank: {hooks: {payer: {screening: {decision: none}}}}}
    expect: {state: RECEIVED, incident: 'the decision "none" is not deployed'}

  - name: the notification hook gets IN_DOUBT and the final state
    tenants: {greenbank: {hooks: {payer: {notification: {process: hook}}}}}
    mocks:
      credit_payee: {fault: lost-response}
      ams.status: [fault: lost-request, fault: lost-request, fault: lost-request]
      service: [complete: {}, fail: no mail server]
    steps:
      - advance: 9s
      - expect: {state: IN_DOUBT, notVisited: [hook]}
      - advance: 10m
    expect: {state: COMMITTED, incident: no mail server}
