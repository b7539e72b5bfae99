# For clients: any node serves any request.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "payhub.name" . }}
  labels: {{- include "payhub.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "payhub.selector" . | nindent 4 }}
  ports:
    - {name: grpc, port: 26500, targetPort: grpc}
    - {name: https, port: 8080, targetPort: http}
    - {name: management, port: 9600, targetPort: management}
---
# For nodes: a DNS name for each, even before it is ready, because they need each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "payhub.name" . }}-nodes
  labels: {{- include "payhub.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "payhub.selector" . | nindent 4 }}
  ports:
    - {name: node, port: 26501, targetPort: node}
    - {name: gossip, port: 26502, targetPort: gossip}
    - {name: gossip-udp, port: 26502, targetPort: gossip-udp, protocol: UDP}
{{- range $name, $l := include "payhub.outside" . | fromYaml }}
---
# A Service of its own, so that exposing it does not expose the other ports.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "payhub.name" $ }}-{{ $name }}
  labels: {{- include "payhub.labels" $ | nindent 4 }}
  {{- with $l.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $l.service.type }}
  {{- if ne $l.service.type "ClusterIP" }}
  # Keeps the caller's address, which the NetworkPolicy checks.
  externalTrafficPolicy: Local
  {{- end }}
  selector: {{- include "payhub.selector" $ | nindent 4 }}
  ports:
    - {name: {{ $name }}, port: {{ $l.port }}, targetPort: {{ $name }}}
{{- end }}
