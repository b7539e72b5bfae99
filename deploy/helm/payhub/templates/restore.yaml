{{- if (.Values.restore | default dict).enabled }}
{{- $name := include "payhub.name" . }}
{{- $config := include "payhub.config" . | fromYaml }}
{{- $data := $config.engine.data }}
{{- $from := dig "backup" "store" "" $config | required "a restore needs config.backup.store" }}
{{- $archive := list "--from" $from }}
{{- if dig "backup" "recipients" (list) $config }}
{{- $archive = concat $archive (list "--identity" "/etc/payhub/restore/backup-key.txt") }}
{{- end }}
{{- $store := dig "operations" "store" "none" $config }}
{{- if eq $store "sqlite" }}{{ $store = print $data "/operations.db" }}{{ end }}
{{- if eq $store "none" }}{{ fail "a restore needs config.operations.store; for one in the Secret, write $(PAYHUB_OPERATIONS_STORE)" }}{{ end }}
{{- $tail := dig "operations" "previousStore" "" $config | required "a restore needs config.operations.previousStore" }}
{{- $replay := concat (list "backup" "replay") $archive (list "--public-key" "/etc/payhub/restore/audit.pub" "--work" $data) }}
{{- $replay = concat $replay (list "--store" $store "--tail" $tail) .Values.restore.replayFlags }}
{{- $shape := list "--cluster-size" (toString $.Values.replicas) "--replication-factor" (dig "replicationFactor" 1 $config.engine | toString) }}
{{- range $node := until (int .Values.replicas) }}
{{- $claim := printf "data-%s-%d" $name $node }}
{{- $restore := concat (list "backup" "restore") $archive (list "--data" $data "--replace" "--node-id" (toString $node)) $shape }}
{{- if not (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claim) }}
---
# The StatefulSet adopts this claim by its name.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $claim }}
  labels: {{- include "payhub.selector" $ | nindent 4 }}
  annotations: {helm.sh/resource-policy: keep}
spec:
  accessModes: [ReadWriteOnce]
  {{- with $.Values.storage.className }}
  storageClassName: {{ . }}
  {{- end }}
  resources: {requests: {storage: {{ $.Values.storage.size }}}}
{{- end }}
---
# Helm runs these Jobs in the order of their weights, and stops at one that fails. The first one also replays the archive.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-restore-{{ $node }}
  labels: {{- include "payhub.labels" $ | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-weight: "{{ $node }}"
spec:
  # The replay fails while the old pods still stop.
  backoffLimit: 3
  template:
    metadata:
      # No Service selects these labels.
      labels: {app.kubernetes.io/name: payhub-restore, app.kubernetes.io/instance: {{ $.Release.Name }}}
    spec:
      restartPolicy: Never
      {{- include "payhub.pod" $ | nindent 6 }}
      {{- if eq $node 0 }}
      initContainers:
        - name: replay
          args: {{ toJson $replay }}
          {{- include "payhub.restoreContainer" $ | nindent 10 }}
      {{- end }}
      containers:
        - name: restore
          args: {{ toJson $restore }}
          {{- include "payhub.restoreContainer" $ | nindent 10 }}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: {{ $claim }}}
        - name: restore
          secret: {secretName: {{ $.Values.restore.existing }}, defaultMode: 0440}
{{- end }}
{{- end }}
