# payhub.yaml with every setting at its default: keep what you change, and delete the rest.
# docs/reference/configuration.md has the same as a table. Check a file: payhub config show --config payhub.yaml

engine:
  # folder of the log, the state and the operations store
  data: ./payhub-data
  # unique id of this node, from 0
  nodeId: 0
  # number of nodes
  clusterSize: 1
  # number of partitions at the first start; payhub cluster scale adds more
  partitions: 1
  # number of replicas of each partition
  replicationFactor: 1
  # gossip addresses of nodes to join, host:port
  initialContactPoints: []
  # name of the cluster; nodes of other clusters are rejected
  clusterId: payhub
  # region or zone of this node; replicas are spread over zones
  zone: ""
  # heartbeat timeout, after which followers start an election
  heartbeat: 300ms
  # longest pause in which concurrent commands gather for one commit; it trades latency for CPU
  commitDelay: 0s
  # shared secret that authenticates nodes without certificates; it encrypts nothing
  secret: ""
  disk:
    # free disk space in MiB below which new work is rejected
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
  # node address to advertise, if different from the bound one
  advertise: ""
  # the network between the nodes is encrypted, as by WireGuard, so engine.secret is enough
  encryptedNetwork: false
  security:
    # certificate file (PEM) for traffic between nodes; with key and ca it enables mTLS
    cert: ""
    # private key file of that certificate
    key: ""
    # file of the CAs that sign node certificates
    ca: ""

gossip:
  # address of gossip, TCP and UDP
  listen: "127.0.0.1:26502"
  # gossip address to advertise, if different from the bound one
  advertise: ""
  # gossip encryption keys, base64 of 16, 24 or 32 bytes each; the first encrypts
  keys: []
  # file with one gossip key on each line; used if gossip.keys is empty
  keyFile: ""

scheme:
  # address for callbacks of payment schemes; empty is off
  listen: ""
  security:
    # certificate file (PEM) of the scheme listener; with key and ca it enables mTLS
    cert: ""
    # private key file of that certificate
    key: ""
    # file of the CAs that sign the switch's certificate
    ca: ""
    # common names of the switch's certificates; * if scheme.security.ca signs no others
    names: []

callbacks:
  # address for callbacks from providers and peer hubs, without client certificates; empty is off
  listen: ""
  # public address of callbacks.listen or http.listen, for the callbacks of rails; empty only polls, except in payhub dev
  url: ""
  security:
    # certificate file (PEM) of the callback listener
    cert: ""
    # private key file of that certificate
    key: ""

gateway:
  security:
    # the login: mtls, oidc, or none if every program that reaches loopback is trusted; a hub needs it
    mode: ""
    # certificate file (PEM) of the gRPC, HTTP and management listeners, for the modes mtls and oidc
    cert: ""
    # private key file of that certificate
    key: ""
    # file of the CAs that sign client certificates
    ca: ""
    # common names of certificates that have the roles worker and deployer
    engine: []
    # role assignments, a list of {role, groups, certificates, memberOf, tenants, jobTypes, messages, processes}; all else is denied
    roles: []
    # file of hashed API keys, which payhub apikey writes; reloaded when it changes
    apiKeys: ""
    # file of certificate revocation lists (PEM or DER) for client certificates; reloaded when it changes
    crl: ""
    oidc:
      # URL of the OpenID Connect provider, exactly as in its tokens
      issuer: ""
      # audience that every access token must have
      audience: ""
      # file of the CAs that sign the provider's certificate; empty uses the system's
      ca: ""
      # claim that names a user in the audit stream and for approvals; sub is the fallback
      usernameClaim: preferred_username
      # claim with the groups that roles are assigned to, such as realm_access.roles
      groupsClaim: groups
      # OAuth client of the console's login; empty disables the login
      clientId: ""
      # secret of that client
      clientSecret: ""
      # scopes that a login requests
      scopes: [openid, profile]
      # key that seals console sessions, at least 32 characters and the same on every node
      sessionKey: ""
      # time without user input after which a console session ends
      idleTimeout: 15m0s
      # time after which a console session ends in any case
      maxAge: 12h0m0s
      # public OAuth client of payhub login; empty is none
      deviceClientId: ""
    # host names under which http.listen and management.listen may be called, beside IP addresses and local names; if empty, only browsers without TLS are checked
    hosts: []
    # requests a second for each caller of http.listen, above which it gets 429; 0 is no limit
    rateLimit: 0
    # gRPC calls a second for each authenticated caller except a hub, above which it gets RESOURCE_EXHAUSTED; 0 is no limit
    grpcRateLimit: 0
    # open connections of each HTTP listener, above which new ones wait; 0 is no limit
    maxConnections: 0

hub:
  # the tenants: their names, or objects with id, scheme, flows, accountSystem …
  tenants: []
  # address of the gateway the hub uses; empty is the one in this process
  gateway: ""
  security:
    # client certificate file (PEM) for hub.gateway
    cert: ""
    # private key file of that certificate
    key: ""
    # file of the CAs that sign the certificate of hub.gateway; any of the three settings enables TLS
    ca: ""
  # file of the Ed25519 key that this hub signs with; empty is hub.key in engine.data, made at the first start
  key: ""
  # backpressure: new payments get 429 while jobs wait longer than this for a worker; 0s is off
  jobWait: 1s
  # jobs of one money task that a node runs at a time for one account system or rail; raise it for slow ones
  maxJobs: 32
  # time without progress after which a running payment gets an incident; 0s raises none
  stallTimeout: 1h0m0s
  # proxy for client callbacks, http(s)://[user:password@]host:port; empty is none
  callbackProxy: ""
  # hubs that unmatched messages are forwarded to: a list of {name, url, publicKey, ca}
  peers: []

connectors:
  # common names of certificates that have the role connector
  clients: []
  # folder with one file per {{secrets.NAME}}; empty uses the variables PAYHUB_SECRET_NAME
  secrets: ""
  # host names of the counterparts without TLS; any other http:// URL must be on loopback
  plaintextHosts: []
  http:
    # host names that models may call, with *.example.com for subdomains and * for all
    hosts: []
    # client certificates and private CAs per host: a list of {host, cert, key, ca}
    certificates: []
    limits:
      # rate limit per tenant and host, in requests per second; 0 is off
      perSecond: 0
      # bulkhead: concurrent requests per tenant and host; 0 is off
      concurrent: 0
      # circuit breaker: consecutive failures that pause a tenant's requests to a host for 10 s; 0 is off
      failures: 0
  # job types that the built-in workers leave to your own; a trailing * matches any rest
  disabled: []
  # settings of the connectors that a custom binary registers: a list of {kind: …}
  custom: []
  mail:
    # mail server of the notify connector, host:port; empty sends no e-mail
    server: ""
    # sender address of e-mails
    from: ""
    # user name at the mail server
    user: ""
    # password at the mail server
    password: ""
  webhook:
    # key that webhooks are signed with, at least 32 characters; empty sends none
    key: ""

operations:
  # operations store: sqlite, postgres://… or none
  store: sqlite
  # postgres://… of a standby of the operations store, for lists, reports and exports
  standby: ""
  # source of the operations store: engine, or kafka for the Kafka exporter's topics
  source: engine
  # how long finished instances stay in the operations store; 0s is forever
  retention: 0s
  # common names that have the roles operator, approver, deployer and administrator
  operators: []
  # actions that need a second user's approval; empty is all, and [none] suits a single operator
  fourEyes: []
  # how long an action waits for approval before it expires
  approvalTime: 24h0m0s
  notify:
    # e-mail addresses that learn of new and overdue work, except approvals
    operators: []
    # e-mail addresses that learn of new and overdue approvals
    approvers: []
    # URL that gets a signed notice of all new and overdue work
    webhook: ""
    # URL of the console, which each notice links to
    link: ""
    # the age at which open work is announced again, as overdue; 0s is never
    overdueAfter: 4h0m0s

backup:
  # where backups go: a folder that all nodes share, or s3://bucket/prefix?endpoint=…&region=…; empty is off
  store: ""
  # interval of scheduled backups, or 0s for none; backup.store needs it
  interval: 0s
  # lets the scheduled backups of a day (UTC) share files, so that each uploads only new ones
  incremental: false
  # the age from which only the last periodic backup of each day (UTC) is kept; 0s keeps all
  thinAfter: 0s
  # how long periodic backups are kept, except the newest complete one; 0s is forever
  retention: 0s
  # age public keys (age1…) that backups are encrypted for, or [] for none; backup.store needs it
  recipients: []
  # log archives the log, so that a restore loses at most two seconds; or none. backup.store needs it
  archive: none
  # how long the archive keeps the log from before the newest backup; 0s is forever
  archiveRetention: 0s
  # how long until an object that a restore needs is downloaded and checked again; 0s is never
  reverifyAfter: 24h0m0s

# what this process does: engine, gateway, hub, connectors
roles: [engine, gateway, hub, connectors]

# where records are sent: a list of {kind: …}
exporters: []

audit:
  # file of the Ed25519 key that exported records are signed with; empty is audit.key in engine.data, made at the first start
  key: ""
  # the site needs no audit stream, so a hub starts without an exporter that writes one
  waived: false

tracing:
  # address of an OpenTelemetry collector that gets traces (OTLP/HTTP), such as http://localhost:4318; empty is none
  endpoint: ""
  # percentage of requests without a traceparent that start a trace
  percent: 10

shutdown:
  # how long a node still serves after SIGTERM while it is not ready, for load balancers
  delay: 0s

mask:
  # file of the Ed25519 key from which exported pseudonyms are derived; empty is the audit key
  key: ""
  # whether exporters mask personal data by default: on or off; logs are always masked
  mode: "on"
  # further fields to mask, as NAME or *SUFFIX; clear:NAME exports a variable in clear
  fields: []
  # patterns to mask in exported strings: pan, iban, msisdn, email, token
  patterns: [pan, iban, msisdn, email, token]

log:
  # minimum log level: debug, info, warn or error
  level: info
  # log format: text or json
  format: text
