# Every example that is a hook, beside flows and an agreement of other examples.
settings: init
tenants:
  greenbank:
    flows: {payment-transfer: overdraft, rail-collection: repeat-collection}
    rails: [{id: acme, kind: http, url: "https://acme.example"}]
    accountAttributes: [agent, creditLimit]
    fees: {accounts: {USD: fees}}
    hooks:
      payer:
        screening: [{process: code-by-sms}, {process: unusual-payments}, {process: manual-review}, {process: two-signatories}]
        fees: [{decision: fees-and-limits}, {decision: excise, id: excise, accounts: {USD: tax}}]
        committed: [{process: cashback}, {process: round-up}]
      payee:
        committed: [{process: agent-commission}, {process: overdraft-repayment}]
    grants:
      - &grant {name: cashback, process: cashback, from: {account: promotions}, to: payer, most: "200", limit: {period: day, amount: "500", currency: USD}}
      - {<<: *grant, name: round-up, process: round-up, from: payer, to: payer.savings}
      - {<<: *grant, name: commission, process: agent-commission, to: payee}
      - {<<: *grant, name: overdraft, process: overdraft, from: payer.creditLine}
      - {<<: *grant, name: repayment, process: overdraft-repayment, from: payee, to: payee.creditLine}
      - {<<: *grant, name: order, process: customer-standing-order, from: holder, to: counterparty}
    accounts:
      ann: {balance: 200 USD, attributes: {savings: ann-savings}}
      ann-savings: {balance: 0 USD}
      shop: {balance: 0 USD, attributes: {agent: "yes", creditLine: shop-credit}}
      shop-credit: {balance: 70 USD, attributes: {creditLimit: "100.00"}}
      promotions: {balance: 100 USD}
      fees: {balance: 0 USD}
      tax: {balance: 0 USD}

cases:
  - name: a transfer gets every product of both sides
    payment: {amount: 99.75 USD, payer: "ACCOUNT_ID:ann", payee: "ACCOUNT_ID:shop", payeeTenant: greenbank}
    steps:
      - expect:
          state: COMMITTED
          balances: {ann: 99.19, ann-savings: 0.25, fees: 1.50, tax: 0.30, promotions: 98.02, shop: 70.74, shop-credit: 100}
      - refund: {amount: 33.25 USD}
    expect: {balances: {ann: 132.11, ann-savings: 0.25, promotions: 98.68, shop: 37.16, shop-credit: 100}}

  - name: a payout gets those of the payer
    payment: {amount: 99.75 USD, payer: "ACCOUNT_ID:ann", payee: "MSISDN:254700000001", payeeRail: acme}
    expect: {state: COMMITTED, started: [{name: round-up}], balances: {ann: 98.20, ann-savings: 0.25, fees: 1.50, tax: 0.30, promotions: 100}}

  - name: a collection and an incoming payment get those of the payee
    payment: {amount: 20 USD, payerRail: acme, payer: "MSISDN:254700000001", payee: "ACCOUNT_ID:shop", payeeTenant: greenbank}
    steps: [pay: {incoming: true}]
    expect: {payments: [COMMITTED, COMMITTED], balances: {shop: 10, shop-credit: 100, fees: 0, promotions: 100}}

  - name: a purchase through escrow is screened and charged, and starts no committed hook
    tenants: {greenbank: {flows: {payment-transfer: escrow}, escrowAccounts: [escrow], accounts: {escrow: {balance: 0 USD}}}}
    payment: {amount: 99.75 USD, payer: "ACCOUNT_ID:ann", payee: "ACCOUNT_ID:shop", payeeTenant: greenbank}
    variables: {customData: [{key: escrow, value: "true"}]}
    steps: [advance: 1m, expect: {state: COMMITTED, balances: {escrow: 99.75}, asks: [release]}, confirm: {}]
    expect: {started: [{name: release, state: COMMITTED}], balances: {ann: 98.45, ann-savings: 0, fees: 1.50, shop: 99.75, promotions: 100}}

  - name: a withdrawal with a fallback is rounded up once, and its payouts allow no fee
    mocks: {tell: {complete: {}}}
    tenants:
      greenbank:
        flows: {payment-transfer: payout-fallback}
        rails: &wallets [{id: wallets, kind: http, url: "https://wallets.example"}]
        accounts: {withdrawals: {balance: 0 USD}}
    payment: {amount: 99.75 USD, payer: "ACCOUNT_ID:ann", payee: "ACCOUNT_ID:withdrawals", payeeTenant: greenbank}
    variables: {customData: [{key: wallet, value: "254700000002"}, {key: bankAccount, value: "0123456789"}]}
    expect: {variables: {notice: NOT_PAID}, balances: {ann: 98.20, ann-savings: 0.25, fees: 1.50, withdrawals: 99.75}}

  - name: a sweep and a repayment cannot both take one credit
    tenants: {greenbank: {flows: {rail-collection: merchant-sweep}, rails: *wallets}}
    payment: {amount: 5 USD, payerRail: wallets, payer: "MSISDN:254700000001", payee: "ACCOUNT_ID:shop", payeeTenant: greenbank}
    expect: {started: [{state: COMMITTED}], balances: {shop: 0}}

  - name: a customer's standing order gets the products of a transfer
    steps:
      - open:
          process: customer-standing-order
          holder: "ACCOUNT_ID:ann"
          counterparty: "ACCOUNT_ID:shop"
          institution: greenbank
          variables: {amount: 19.75, firstDate: "2030-01-03", months: 1}
      - advance: 72h
    expect: {state: COMPLETED, balances: {ann: 179.83, ann-savings: 0.25, promotions: 99.62}}
