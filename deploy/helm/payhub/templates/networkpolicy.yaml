{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "payhub.name" . }}
  labels: {{- include "payhub.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "payhub.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "payhub.selector" . | nindent 14 }}
      ports: [{port: node}, {port: gossip}, {port: gossip-udp, protocol: UDP}]
    - from: {{- toYaml .Values.networkPolicy.clients | nindent 8 }}
      ports: [{port: grpc}, {port: http}]
    - from: {{- toYaml .Values.networkPolicy.monitoring | nindent 8 }}
      ports: [{port: management}]
    {{- range $name, $l := include "payhub.outside" . | fromYaml }}
    {{- if not $l.from }}{{ fail (printf "%s.from is empty: list the peers that may connect, since an empty rule would admit all" $name) }}{{ end }}
    - from: {{- toYaml $l.from | nindent 8 }}
      ports: [{port: {{ $name }}}]
    {{- end }}
{{- end }}
