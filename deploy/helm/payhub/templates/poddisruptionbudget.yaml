{{- if gt (int .Values.replicas) 1 }}
# One node at a time: each partition keeps its quorum.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "payhub.name" . }}
  labels: {{- include "payhub.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "payhub.selector" . | nindent 6 }}
{{- end }}
