{{/*
A Job of a restore, with the mounts and the placement of a node's pod. The argument has root, name and args, and optionally:
  node    the node whose volumes it mounts
  hook    when Helm runs it
  replay  the arguments of a container that runs first
*/}}
{{- define "payhub.restoreJob" -}}
{{- $root := .root }}{{ $name := include "payhub.name" $root }}
{{- /* No Service selects these labels. */}}
{{- $labels := printf "app.kubernetes.io/name: payhub-restore\napp.kubernetes.io/instance: %s" $root.Release.Name -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-restore-{{ .name }}
  labels: {{- $labels | nindent 4 }}
  {{- if .hook }}
  annotations:
    helm.sh/hook: {{ .hook }}
    helm.sh/hook-weight: "{{ .node | default 0 }}"
  {{- end }}
spec:
  # The replay fails while the old pods still stop.
  backoffLimit: {{ .node | empty | ternary 0 3 }}
  # Its pod keeps the claims from being deleted.
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
    spec:
      restartPolicy: Never
      {{- include "payhub.pod" $root | nindent 6 }}
      {{- include "payhub.placement" (list $root $labels) | nindent 6 }}
      {{- if .replay }}
      initContainers:
        - name: replay
          args: {{ toJson .replay }}
          {{- include "payhub.restoreContainer" . | nindent 10 }}
      {{- end }}
      containers:
        - name: restore
          args: {{ toJson .args }}
          {{- include "payhub.restoreContainer" . | nindent 10 }}
      volumes:
        {{- include "payhub.fileVolumes" $root | nindent 8 }}
        - name: restore
          secret: {secretName: {{ $root.Values.restore.existing }}, defaultMode: 0440}
        {{- if .node }}
        {{- range $volume, $_ := include "payhub.claims" $root | fromYaml }}
        - name: {{ $volume }}
          persistentVolumeClaim: {claimName: {{ $volume }}-{{ $name }}-{{ $.node }}}
        {{- end }}
        {{- end }}
{{- end }}

{{- define "payhub.restoreContainer" -}}
{{ include "payhub.container" .root }}
volumeMounts:
  {{- if .node }}
  {{- include "payhub.claimMounts" .root | trim | nindent 2 }}
  {{- end }}
  {{- include "payhub.fileMounts" .root | nindent 2 }}
  - {name: restore, mountPath: /etc/payhub/restore, readOnly: true}
{{- end }}
