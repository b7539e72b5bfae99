# The process agreed makes two starts, each with the request that a worker has planned. reads reads the balance that a worker names.
settings: init
tenants:
  greenbank:
    accounts: {loans: {balance: 100 USD}, fees: {balance: 0 USD}, ann: {balance: 100 USD, alias: "MSISDN:27710100002"}}
    fees: {accounts: {USD: fees}}
    grants:
      - &rent {name: rent, process: agreed, from: holder, to: counterparty, most: "11", limit: &daily {period: day, amount: "30", currency: USD}}
      - {name: once, process: agreed, from: {account: loans}, to: holder, most: "500", limit: {period: ever, count: 1, currency: USD}}
      - {name: rent, process: reads, from: holder, to: counterparty, most: "1", limit: *daily}
      - {name: gift, process: calls-gift, from: holder, to: counterparty, most: "1", limit: *daily}
      - {name: gift, process: gift, from: holder, to: counterparty, most: "1", limit: *daily}
      - {name: gift, process: gift-by-count, from: holder, to: counterparty, most: "1", limit: *daily}

cases:
  - name: a repeated name finds its payment, with what has gone back
    steps:
      - open: &open {process: agreed, counterparty: "MSISDN:27713803912", institution: bluebank}
      - respond: &ten {plan: {complete: {wanted: {name: a, grant: rent, amount: 10, wait: true}}}}
      - expect: {variables: {holder: {account: green-1}, startedPayment: {state: COMMITTED, refunded: 0}}}
      - refund: {of: a, amount: 2.50 USD}
      - open: {process: agreed, key: payment-1, counterparty: "MSISDN:27713803912", institution: bluebank}
      - respond: *ten
    expect: {state: COMPLETED, variables: {startedPayment: {refunded: 2.5}}, started: [{name: a}], balances: {green-1: 992.50, blue-1: 7.50}}

  - name: a name with other terms is an incident
    steps: [open: *open, respond: *ten, respond: {plan: {complete: {wanted: {name: a, grant: rent, amount: 9}}}}]
    expect: {incident: other terms, balances: {green-1: 990}}

  - name: a key with other parties is rejected
    steps: [open: *open, open: {process: agreed, key: payment-1, counterparty: "MSISDN:27710100002"}]
    expect: {state: REJECTED}

  - name: a worker cannot replace a party
    steps:
      - open: *open
      - respond:
          plan:
            complete:
              wanted: {name: a, grant: rent, amount: 10}
              holder: {account: ann}
              counterparty: {partyIdType: MSISDN, partyIdentifier: "27710100002"}
    expect: {variables: {holder: {account: green-1}}, balances: {green-1: 990, blue-1: 10, ann: 100}}

  - name: a request cannot choose an end, another grant or more than most
    steps:
      - open: *open
      - respond: {plan: {complete: {wanted: {name: a, grant: rent, amount: 1, payer: ann}}}}
      - open: *open
      - respond: {plan: {complete: {wanted: {name: a, amount: 1, payee: {partyIdType: MSISDN, partyIdentifier: "27710100002"}}}}}
      - open: *open
      - respond: {plan: {complete: {wanted: {name: a, grant: gift, amount: 1}}}}
      - open: *open
      - respond: {plan: {complete: {wanted: {name: a, grant: rent, amount: 10, maxFees: 1.01}}}}
      - open: {process: agreed}
      - respond: *ten
    expect: {state: COMPLETED, started: [], incident: Correct the model}

  - name: a start has the hooks and fees of any payment
    tenants:
      greenbank:
        hooks: {payer: {fees: {process: flat-fee}, committed: {process: gift}}}
        grants: [*rent, {name: gift, process: gift, from: {account: loans}, to: payer, most: "1", limit: *daily}]
    steps:
      - open: *open
      - respond: *ten
      - respond: {plan: {complete: {wanted: {name: b, grant: rent, amount: 10, maxFees: 1}}}}
    expect:
      started: [{code: LIMIT_EXCEEDED}, {name: b, state: COMMITTED}, {payer: loans}]
      balances: {green-1: 990, blue-1: 10, fees: 1, loans: 99}

  - name: once for ever counts for each holder, and not a start that has failed
    steps:
      - open: {process: agreed}
      - respond: {plan: {complete: {wanted: {name: a, grant: once, amount: 101, wait: true}}}}
      - respond: &once {plan: {complete: {wanted: {name: b, grant: once, amount: 5, wait: true}}}}
      - advance: 9000h
      - open: {process: agreed}
      - respond: *once
      - cancel: true
      - open: {process: agreed, holder: "MSISDN:27710100002"}
      - respond: *once
    expect:
      started: [{code: INSUFFICIENT_FUNDS}, {state: COMMITTED}, {code: LIMIT_EXCEEDED}, {state: COMMITTED}]
      balances: {loans: 90, green-1: 1005, ann: 105}

  - name: the holder is a customer of the tenant
    steps:
      - open: {process: agreed, holder: "MSISDN:27713803912"}
      - open: {process: agreed, variables: {holder: {account: ann}}}
      - open: {process: agreed, variables: {payhubJournal: {step: 1}}}
    expect: {payments: [REJECTED, REJECTED, REJECTED]}

  - name: it reads only the balance of its holder
    steps:
      - open: {process: reads}
      - advance: 2400h
      - respond: {plan: {complete: {wanted: {of: holder}}}}
      - expect: {state: COMPLETED, variables: {balance: {available: "1000.00"}}}
      - open: {process: reads}
      - respond: {plan: {complete: {wanted: {of: payer}}}}
    expect: {incident: only the balance of its holder}

  - name: a called process has no grant
    steps: [open: {process: calls-gift, counterparty: "MSISDN:27710100002"}]
    expect: {started: [], incident: no process that it calls}

  - name: it has no tally
    steps: [open: {process: gift-by-count}]
    expect: {incident: no payment to count}
