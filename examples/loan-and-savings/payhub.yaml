hub:
  tenants:
    - id: greenbank
      flows: {incoming-payment: loan-and-savings}
      suspenseAccounts: {USD: suspense}
      accountSystems:
        - id: loans
          kind: fineract
          url: http://127.0.0.1:9200/fineract-provider/api/v1
          tenant: default
          user: mifos
          password: password
          attributes: [amountDue]
        - {id: savings, kind: http, url: "http://127.0.0.1:9201"}
      rails:
        - id: acme
          kind: http
          url: http://127.0.0.1:9202
          incomingKeys: [0123456789abcdef0123456789abcdef]
          references: {rules: [{match: 'L(\d+)', account: 'loans:loan:$1'}]}
    - bluebank
