# Nodes. An odd number; with 3, one may fail.
replicas: 3

image:
  repository: payhub
  # Name a version: "latest" changes under your feet.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# payhub.yaml. What stands here is laid over what the chart says itself about the cluster, the listeners and their
# certificates; docs/reference/configuration.md has every setting. No secrets: those belong into secrets.existing.
config:
  engine:
    partitions: 3
    replicationFactor: 3
  gateway:
    security:
      # Who may do what, such as [{role: operator, certificates: [ada]}]. With any entry, everything else is denied. Without one, most
      # is open to every certificate. values-production.yaml has single sign-on and a full set of roles.
      roles: []
  hub:
    tenants: []
  operations:
    # A cluster keeps its lists in PostgreSQL: put PAYHUB_OPERATIONS_STORE=postgres://… into the secret: it counts for more than this.
    store: none
    # Common names of operators' certificates, for a configuration without roles.
    operators: []
    # The actions that need a second user's approval.
    fourEyes: [refund, decide, move, settle]
  log:
    format: json

# A Secret whose keys are names of variables: PAYHUB_ENGINE_SECRET and PAYHUB_GOSSIP_KEYS are needed, others may follow.
#   kubectl create secret generic payhub-secrets \
#     --from-literal=PAYHUB_ENGINE_SECRET="$(openssl rand -hex 32)" --from-literal=PAYHUB_GOSSIP_KEYS="[$(openssl rand -base64 32)]"
secrets:
  existing: payhub-secrets

# A Secret with tls.crt, tls.key and ca.crt, as cert-manager makes them: what payhub shows, and what signs its callers. The
# certificate is for server and client use, with the names localhost and 127.0.0.1, and those of the service.
tls:
  existing: payhub-tls

# A Secret with hub.key, which signs what goes to other hubs; all nodes share it. "": each node makes one of its own, which is right
# only without hub.peers.
hubKey:
  existing: ""

# Further Secrets with keys, by folder: {jws: my-secret} mounts my-secret at /etc/payhub/keys/jws. Name the files in config, as in
# mojaloop.signKey, mojaloop.verifyKeys, signature.key, accountSystem.tls or connectors.secrets.
keys: {}

# The listener for a payment scheme (port 8443) and the one for providers' callbacks (port 8444). Each gets its own Service.
scheme:
  enabled: false
  # A Secret with tls.crt and tls.key, and with the ca.crt that signs the scheme's client certificates.
  tlsSecret: payhub-scheme-tls
  service: {type: ClusterIP, annotations: {}}
  # NetworkPolicy peers that may connect, such as [{ipBlock: {cidr: 203.0.113.0/24}}]. Required with networkPolicy.enabled.
  from: []
callbacks:
  enabled: false
  # A Secret with tls.crt and tls.key. Callers show no certificate.
  tlsSecret: payhub-callbacks-tls
  service: {type: ClusterIP, annotations: {}}
  from: []

storage:
  # A fast local or block disk that honours fsync. Never a network file system.
  size: 50Gi
  className: ""

resources:
  requests: {cpu: "2", memory: 2Gi}
  limits: {memory: 4Gi}

# Nodes of one cluster stand on different machines ("required"), or do if they can ("preferred").
antiAffinity: required
nodeSelector: {}
tolerations: []

service:
  type: ClusterIP
  annotations: {}

# Who may connect. Nodes always reach each other.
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
