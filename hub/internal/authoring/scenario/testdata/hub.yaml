hub:
  key: /missing/hub.key
  tenants:
    - id: acmebank
      accountSystem: {kind: fineract, url: "https://core.invalid", tenant: default, user: hub, password: "{{secrets.CORE}}"}
      signature: {mode: jws, key: /missing/callers.pem}
      directory: {url: "https://directory.invalid", beneficiaryTypes: [PERSONAL_ID]}
      rails:
        - {id: wallets, kind: mpesa, url: "https://wallets.invalid", consumerSecret: "{{secrets.WALLETS}}"}
        - {id: bank, kind: http, url: "https://bank.invalid", incomingKeys: ["{{secrets.BANK}}"]}
      routes: [{prefix: "2547", rails: [wallets, bank]}]
      payerLimits: [{period: day, amount: "100.00", currency: USD}]
      flows: {rail-collection: merchant-sweep}
      fees: {accounts: {USD: fees}}
