# The origin of a payment, and who has responded to its flow.
settings: init
payment: {amount: 10 USD, caller: "key:shop"}
tenants:
  greenbank:
    accounts: {second: {balance: 0 USD}, third: {balance: 0 USD}}

cases:
  - name: a worker cannot change who has responded, and another tenant's caller has no name
    tenants: {greenbank: {flows: {payment-transfer: asking}}}
    mocks: {work: {complete: {response: {by: eve}, completedBy: eve, payhubReport: {step: 2, actor: eve}}}}
    steps: [confirm: {by: "key:buyer"}, confirm: {by: "key:seller"}]
    expect: {variables: {payerResponse: "key:buyer", payeeResponse: [null], actors: ["key:buyer", null, null]}}

  - name: a payee's caller of the same tenant has a name
    tenants: {greenbank: {flows: {payment-transfer: asking}}}
    payment: {payeeTenant: greenbank, payee: "ACCOUNT_ID:second"}
    mocks: {work: {complete: {}}}
    steps: [confirm: {by: "key:buyer"}, confirm: {by: "key:seller"}]
    expect: {variables: {payeeResponse: ["key:seller"], actors: ["key:buyer", "key:seller", null]}}

  - name: a started payment sees its parent
    tenants: {greenbank: {flows: {payment-transfer: starting}}}
    payment: {payeeTenant: greenbank, payee: "ACCOUNT_ID:second"}
    expect:
      variables: {prepared: {origin: {entrance: api, caller: "key:shop"}}}
      started: [{name: "on", state: COMMITTED}]
      visited: [was_started]

  - name: only the own tenant's process sees the origin
    tenants:
      greenbank: {hooks: {payer: {screening: {process: origin-process}}}}
      bluebank: {hooks: {payee: {screening: {process: origin-process}}}}
    steps: [pay: {caller: "key:other"}]
    expect: {payments: [COMMITTED, ABORTED], code: SCREENING_REJECTED}

  - name: only the own tenant's decision sees the origin
    tenants:
      greenbank: {hooks: {payer: {screening: {decision: origin-decision}}}}
      bluebank: {hooks: {payee: {screening: {decision: origin-decision}}}}
    steps: [pay: {caller: "key:other"}]
    expect: {payments: [COMMITTED, ABORTED], code: SCREENING_REJECTED}
