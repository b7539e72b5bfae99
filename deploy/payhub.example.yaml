# payhub.yaml with every setting at its default: keep what you change, and delete the rest.
# docs/reference/configuration.md has the same as a table. Check a file: payhub config show --config payhub.yaml

engine:
  # folder of the log, the state and the operations store
  data: ./payhub-data
  # number of this node, from 0, unlike any other's
  nodeId: 0
  # number of nodes
  clusterSize: 1
  # number of partitions, frozen at the first start
  partitions: 1
  # number of nodes that hold each partition
  replicationFactor: 1
  # gossip addresses of nodes to join, host:port
  initialContactPoints: []
  # name of the cluster; nodes of another one are refused
  clusterId: payhub
  # region or zone this node stands in; copies of a partition are spread over zones
  zone: ""
  # time without a sign of the leader after which followers elect another one
  heartbeat: 300ms
  # secret that all nodes of the cluster share, to know each other without certificates
  secret: ""
  disk:
    # free space in MiB below which new work is refused until there is more
    minFreeMiB: 256
  flush:
    # time between two flushes of the state to disk
    interval: 1s
  snapshot:
    # time between two snapshots
    interval: 5m0s
  idempotency:
    # time an idempotency key is kept after its instance has ended
    retention: 2160h0m0s

grpc:
  # address of the Zeebe-compatible gRPC gateway
  listen: "127.0.0.1:26500"

http:
  # address of the payment API and the operations API
  listen: "127.0.0.1:8080"

management:
  # address of health and metrics
  listen: "127.0.0.1:9600"

node:
  # address for other nodes: Raft and forwarded commands
  listen: "127.0.0.1:26501"
  # the node address other nodes are told, if not the bound one
  advertise: ""
  security:
    # file of this node's certificate for other nodes (PEM); with key and ca it switches mTLS on
    cert: ""
    # file of its private key
    key: ""
    # file of the certificates that sign those of nodes
    ca: ""

gossip:
  # address of gossip, TCP and UDP
  listen: "127.0.0.1:26502"
  # the gossip address other nodes are told, if not the bound one
  advertise: ""
  # keys that gossip is encrypted with, base64 of 16, 24 or 32 bytes each; the first is used to send
  keys: []

scheme:
  # address for callbacks of payment schemes; empty is off
  listen: ""
  security:
    # file of the certificate that a scheme's hub is shown there (PEM); with key and ca it switches mTLS on
    cert: ""
    # file of its private key
    key: ""
    # file of the certificates that sign that of the scheme's hub
    ca: ""
    # common names of the certificates that may call there; empty is every one that scheme.security.ca has signed
    names: []

callbacks:
  # address for payment providers and other hubs, which call back without a certificate; empty is off
  listen: ""
  security:
    # file of the certificate that they are shown (PEM)
    cert: ""
    # file of its private key
    key: ""

gateway:
  security:
    # who may call: none (loopback only), oidc or mtls
    mode: none
    # file of the certificate of the gRPC, HTTP and management listeners (PEM), for mode mtls
    cert: ""
    # file of its private key
    key: ""
    # file of the certificates that sign those of clients
    ca: ""
    # who may call the engine (gRPC and /v2) with mode mtls: common names of client certificates; empty is everybody who has one, except clients of tenants
    engine: []
    # host names under which http.listen and management.listen may be called, beside IP addresses and local names; if empty, only browsers without TLS are checked
    hosts: []
    # requests a second for each caller of http.listen, above which it gets 429; 0 is no limit
    rateLimit: 0
    # open connections of each HTTP listener, above which new ones wait; 0 is no limit
    maxConnections: 0

hub:
  # the tenants: their names, or objects with id, scheme, flows, accountSystem …
  tenants: []
  # address of the gateway the hub uses; empty is the one in this process
  gateway: ""
  security:
    # file of the certificate that is shown to the gateway of hub.gateway (PEM)
    cert: ""
    # file of its private key
    key: ""
    # file of the certificates that sign that of the gateway of hub.gateway; any of the three switches TLS on
    ca: ""
  # file of the Ed25519 key that this hub signs with; empty is hub.key in engine.data, made at the first start
  key: ""
  # time that payments in progress may wait for a worker before new ones are refused (429); 0s refuses none for that
  jobWait: 1s
  # time without progress after which a running payment gets an incident; 0s raises none
  stallTimeout: 1h0m0s
  # proxy that callers are called back through, http(s)://[user:password@]host:port; empty is none
  callbackProxy: ""
  # other hubs that callbacks may be handed to: name, url, publicKey, and ca where another authority signs its certificate
  peers: []

connectors:
  # who may hand in messages of payment rails (/inbox/v1/messages) with gateway.security.mode mtls: common names of client certificates
  clients: []
  # folder of secrets that models refer to as {{secrets.NAME}}, a file each; without it the environment's PAYHUB_SECRET_NAME
  secrets: ""
  http:
    # hosts that models may call, *.example.com for all below; empty is every host
    hosts: []
    # files for hosts that want a certificate, or whose own is of no public authority: a list of {host, cert, key, ca}
    certificates: []
    limits:
      # calls and webhooks a second of one institution to one host; 0 is no limit
      perSecond: 0
      # calls and webhooks of one institution to one host at the same time; 0 is no limit
      concurrent: 0
      # failures in a row after which nothing is sent to a host for an institution for 10 s; 0 is never
      failures: 0
  # settings of the connectors that a custom binary registers: a list of {kind: …}
  custom: []
  mail:
    # mail server of the notify connector, host:port; empty sends no e-mail
    server: ""
    # sender of its e-mails
    from: ""
    # its user at the mail server
    user: ""
    # its password there
    password: ""
  webhook:
    # key that webhooks are signed with, at least 32 characters; empty sends none
    key: ""

operations:
  # operations store: sqlite, postgres://… or none
  store: sqlite
  # what fills the operations store: engine, or kafka, the topics of the exporter of that kind
  source: engine
  # time an instance is kept in the operations store after its end; 0s is for ever
  retention: 0s
  # who may see and mend payments over HTTP with gateway.security.mode mtls: common names of client certificates
  operators: []
  # actions of operators that a second person has to agree to: refund, decide, move, settle, cancel, set-variables, resolve, retry, open-account, block-account, unblock-account; fund is included whenever the list is not empty
  fourEyes: []
  # time that the second person has; after it nothing is done
  approvalTime: 24h0m0s

backup:
  # where backups go: a folder that all nodes share, or s3://bucket/prefix?endpoint=…&region=…; empty is off
  store: ""
  # time between two periodic backups; 0s makes none
  interval: 0s
  # time a periodic backup is kept; the newest complete one stays; 0s is for ever
  retention: 0s

# what this process does: engine, gateway, hub, connectors
roles: [engine, gateway, hub, connectors]

# where records are sent: a list of {kind: …}
exporters: []

audit:
  # file of the Ed25519 key that exported records are signed with; empty is audit.key in engine.data, made at the first start
  key: ""

tracing:
  # address of an OpenTelemetry collector that gets traces (OTLP/HTTP), such as http://localhost:4318; empty is none
  endpoint: ""
  # share of requests that begin a trace, in percent; those that are in one already always go on with it
  percent: 10

mask:
  # whether exporters hide personal data, if they do not say so themselves: on or off; logs always do
  mode: "on"
  # names of fields that are hidden; *name is every name with that end
  fields: [partyIdentifier, partyIdIdentifier, partySubIdOrType, payerPartyId, payeePartyId, payeePartyIds, primaryIdentifier, secondaryIdentifier, idValue, identityId, "*msisdn", "*phoneNumber", "*email", "*emailAddress", "*iban", "*accountNumber", account, accountId, externalAccountId, holder, "*firstName", "*middleName", "*lastName", "*fullName", displayName, complexName, dateOfBirth, personalInfo, kycInformation, nationalId, passport, address, latitude, longitude, ilpPacket, cardNumber, pan, cvv, cvc, pin, otp, authenticationValue, "*password", passwd, "*secret", apiKey, "*token", authorization, credentials]
  # patterns that are hidden in exported texts: pan, iban, msisdn, email, token
  patterns: [pan, iban, msisdn, email, token]

log:
  # least level of a log line: debug, info, warn or error
  level: info
  # form of a log line: text or json
  format: text
