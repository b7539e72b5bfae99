hub:
  tenants:
    - id: greenbank
      # The default account system is the built-in ledger, which has only the suspense account.
      suspenseAccounts: {KES: suspense}
      accountSystems:
        - id: loans
          kind: http
          url: http://127.0.0.1:9100/loans
          creditOnly: true
          requireReceipt: true
          validate: true
          sendCustomData: true
          attributes: [amountDue]
          partyIdTypes: [BUSINESS]
        - {id: solar, kind: http, url: "http://127.0.0.1:9100/solar", creditOnly: true, requireReceipt: true}
        - {id: shop, kind: http, url: "http://127.0.0.1:9100/shop", creditOnly: true, requireReceipt: true}
      collectionKeys: {LOANID: loans, DEVICEID: solar, ORDERID: shop}
      hooks: {payee: {notification: {process: receipt-sms}}}
      rails:
        - id: mpesa
          kind: mpesa
          url: http://127.0.0.1:4400
          consumerKey: k
          consumerSecret: s
          shortcode: "600000"
          passkey: p
          c2b: true
          sources: [127.0.0.0/8]
          incomingKeys: [0123456789abcdef0123456789abcdef]
          references:
            rules:
              - {match: 'L(\d+)', account: 'loans:$1'}
              - {match: 'S(\d+)', account: 'solar:$1'}
              - {match: 'P(\d+)', account: 'shop:$1'}
    - bluebank
