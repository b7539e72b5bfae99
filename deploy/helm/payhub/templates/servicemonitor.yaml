{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "payhub.name" . }}
  labels:
    {{- include "payhub.labels" . | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  # The alert rules and dashboards select this job name.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "payhub.selector" . | nindent 6 }}
  endpoints:
    - port: management
      path: /metrics
      scheme: https
      interval: {{ .Values.serviceMonitor.interval }}
      tlsConfig:
        serverName: localhost
        ca: {secret: {name: {{ .Values.serviceMonitor.tlsSecret }}, key: ca.crt}}
        cert: {secret: {name: {{ .Values.serviceMonitor.tlsSecret }}, key: tls.crt}}
        keySecret: {name: {{ .Values.serviceMonitor.tlsSecret }}, key: tls.key}
{{- end }}
