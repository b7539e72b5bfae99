{{/*
A Job of a restore, with the mounts of a node's pod. The argument has root, name and args, and optionally:
  node    the node whose volumes it mounts
  hook    when Helm runs it. A Job that is no hook is a placeholder: it has the placement and the resources of a node.
  after   the placeholder that must be scheduled before this one
  beside  the placeholder on whose machine it runs
  replay  the arguments of a container that runs first
*/}}
{{- define "payhub.restoreJob" -}}
{{- $root := .root }}{{ $name := include "payhub.name" $root }}
{{- /* No Service selects these labels. */}}
{{- $labels := printf "app.kubernetes.io/name: payhub-restore\napp.kubernetes.io/instance: %s" $root.Release.Name }}
{{- $labels = printf "%s\napp.kubernetes.io/component: %s" $labels (empty .hook | ternary "placeholder" "step") -}}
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
  # A finished pod keeps the claims from being deleted.
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
        payhub/job: {{ .name | quote }}
    spec:
      restartPolicy: Never
      {{- include "payhub.pod" $root | nindent 6 }}
      {{- $placement := dict "affinity" dict }}
      {{- if not .hook }}{{ $placement = include "payhub.placement" (list $root $labels) | fromYaml }}{{ end }}
      {{- with .after | default .beside }}
      {{- /* All machines have the same operating system, so that key only makes the scheduler wait for the other pod. */}}
      {{- $term := dict "topologyKey" (empty $.after | ternary "kubernetes.io/hostname" "kubernetes.io/os") }}
      {{- $_ := set $term "labelSelector" (dict "matchLabels" (dict "app.kubernetes.io/instance" $root.Release.Name "payhub/job" .)) }}
      {{- $_ := set $placement.affinity "podAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term)) }}
      {{- end }}
      {{- toYaml $placement | nindent 6 }}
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
{{- $resources := deepCopy .root.Values.resources }}
{{- /* A hook runs beside a node or its placeholder, whose machine may have no room for a second such request. */}}
{{- if .hook }}{{ $_ := set $resources "requests" (dict "cpu" "50m" "memory" "128Mi") }}{{ end }}
resources: {{- toYaml $resources | nindent 2 }}
volumeMounts:
  {{- if .node }}
  {{- include "payhub.claimMounts" .root | trim | nindent 2 }}
  {{- end }}
  {{- include "payhub.fileMounts" .root | nindent 2 }}
  - {name: restore, mountPath: /etc/payhub/restore, readOnly: true}
{{- end }}
