# The number of nodes. Use an odd number; three tolerate one failure.
replicas: 3

image:
  repository: payhub
  # Pin a version; do not use "latest".
  tag: ""
  # Such as sha256:…, which then decides the image, whatever the tag points to.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# payhub.yaml. These values override the chart's own settings for the cluster, the listeners and their certificates.
# docs/reference/configuration.md lists every setting. Put secrets into secrets.existing, not here.
config:
  engine:
    partitions: 3
    replicationFactor: 3
  gateway:
    security:
      # Role assignments, such as [{role: operator, certificates: [ada]}]. Everything else is denied, so a node needs at least one.
      # values-production.yaml has single sign-on and a full set of roles.
      roles: []
  hub:
    # With several replicas, a tenant needs an account system that all of them share, for example the built-in ledger on PostgreSQL:
    #   - {id: greenbank, accountSystem: {url: "postgres://payhub@db/greenbank?sslmode=verify-full"}}
    # Put its password into the Secret as PGPASSWORD.
    tenants: []
  operations:
    # A cluster needs PostgreSQL. Put PAYHUB_OPERATIONS_STORE=postgres://… into the Secret; it overrides this value.
    store: none
  log:
    format: json

# A Secret of environment variables. PAYHUB_ENGINE_SECRET and PAYHUB_GOSSIP_KEYS are required, unless config has
# node.security and gossip.keyFile in their place. The secret encrypts nothing, so it needs config.node.encryptedNetwork: true.
#   kubectl create secret generic payhub-secrets \
#     --from-literal=PAYHUB_ENGINE_SECRET="$(openssl rand -hex 32)" --from-literal=PAYHUB_GOSSIP_KEYS="[$(openssl rand -base64 32)]"
secrets:
  existing: payhub-secrets

# A Secret with tls.crt, tls.key and ca.crt, as cert-manager creates it: payhub's certificate and the CA of its clients. The
# certificate needs server and client usage, and the names localhost, 127.0.0.1 and those of the Service.
tls:
  existing: payhub-tls

# A Secret with hub.key, which signs messages to other hubs; all nodes share it. If empty, each node generates its own key, which
# works only without hub.peers.
hubKey:
  existing: ""

# Further Secrets with keys, by folder: {jws: my-secret} mounts my-secret at /etc/payhub/keys/jws. Name the files in config, as in
# mojaloop.signKey, mojaloop.verifyKeys, signature.key, accountSystem.tls or connectors.secrets.
keys: {}

# The listener for a payment scheme (port 8443) and the one for providers' callbacks (port 8444). Each gets its own Service.
scheme:
  enabled: false
  # A Secret with tls.crt and tls.key, and with the ca.crt that signs the scheme's client certificates.
  # Name the switch's certificate in config.scheme.security.names.
  tlsSecret: payhub-scheme-tls
  service: {type: ClusterIP, annotations: {}}
  # NetworkPolicy peers that may connect, such as [{ipBlock: {cidr: 203.0.113.0/24}}]. Required with networkPolicy.enabled.
  from: []
callbacks:
  enabled: false
  # A Secret with tls.crt and tls.key. Callers need no client certificate.
  tlsSecret: payhub-callbacks-tls
  service: {type: ClusterIP, annotations: {}}
  from: []

storage:
  # A fast local or block disk that honours fsync. Never a network file system.
  size: 50Gi
  className: ""
  # The size of a volume for file exporters at /var/lib/payhub/streams, so that they cannot fill the data volume. Empty is none.
  streams: ""

# While this is enabled, no node runs, and each install or upgrade restores all data volumes from config.backup.store.
# docs/guides/operate/production.md has the steps.
restore:
  enabled: false
  # A Secret with audit.pub and, for encrypted backups, backup-key.txt.
  existing: payhub-restore
  # Further flags of payhub backup replay, such as [--accept-loss].
  replayFlags: []

resources:
  requests: {cpu: "2", memory: 2Gi}
  limits: {memory: 4Gi}

# Whether nodes must ("required") or should ("preferred") run on different machines.
antiAffinity: required
# Whether nodes must ("required") or should ("preferred") be spread evenly over zones, or "none".
zoneSpread: preferred
nodeSelector: {}
tolerations: []

service:
  type: ClusterIP
  annotations: {}

# Annotations such as eks.amazonaws.com/role-arn give the pods a role for backups in S3.
serviceAccount:
  annotations: {}

# Restricts inbound connections. Nodes can always reach each other.
networkPolicy:
  enabled: true
  # Pods that may call gRPC and HTTP; empty is every pod of the namespace.
  clients: [{podSelector: {}}]
  # Pods that may read metrics, such as Prometheus.
  monitoring: [{namespaceSelector: {}}]

# For the Prometheus operator.
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}
  # A Secret in Prometheus' namespace with tls.crt, tls.key and ca.crt. With roles, its common name needs the role monitor.
  tlsSecret: payhub-prometheus-tls

podAnnotations: {}
