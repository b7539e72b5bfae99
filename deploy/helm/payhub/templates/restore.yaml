{{- if (.Values.restore | default dict).enabled }}
{{- $name := include "payhub.name" . }}
{{- $config := include "payhub.config" . | fromYaml }}
{{- $data := $config.engine.data }}
{{- $from := dig "backup" "store" "" $config | required "a restore needs config.backup.store" }}
{{- $archive := list "--from" $from "--public-key" "/etc/payhub/restore/audit.pub" }}
{{- if dig "backup" "recipients" (list) $config }}
{{- $archive = concat $archive (list "--identity" "/etc/payhub/restore/backup-key.txt") }}
{{- end }}
{{- $store := dig "operations" "store" "none" $config }}
{{- if eq $store "sqlite" }}{{ $store = print $data "/operations.db" }}{{ end }}
{{- if eq $store "none" }}{{ fail "a restore needs config.operations.store; for one in the Secret, write $(PAYHUB_OPERATIONS_STORE)" }}{{ end }}
{{- $tail := dig "operations" "previousStore" "" $config | required "a restore needs config.operations.previousStore" }}
{{- $replay := concat (list "backup" "replay") $archive (list "--work" $data) }}
{{- $replay = concat $replay (list "--store" $store "--tail" $tail) .Values.restore.replayFlags }}
{{- $shape := list "--cluster-size" (toString $.Values.replicas) "--replication-factor" (dig "replicationFactor" 1 $config.engine | toString) }}
{{- /* A pod would wait for a missing Secret without an error. Only a real cluster has the default service account. */}}
{{- if lookup "v1" "ServiceAccount" .Release.Namespace "default" }}
{{- $needed := list .Values.secrets.existing .Values.restore.existing }}
{{- range include "payhub.secrets" . | fromYaml }}{{ $needed = append $needed .secret }}{{ end }}
{{- range $needed }}
{{- if not (lookup "v1" "Secret" $.Release.Namespace .) }}
{{- fail (printf "a restore needs the Secret %s in the namespace %s: create it, as create-secrets.sh does" . $.Release.Namespace) }}
{{- end }}
{{- end }}
{{- end }}
---
# This Job reads the stores with the keys, before an upgrade stops the nodes.
{{ include "payhub.restoreJob" (dict "root" . "name" "check" "hook" "pre-upgrade" "args" (append $replay "--print-members")) }}
{{- range $node := until (int .Values.replicas) }}
{{- range $volume, $claim := include "payhub.claims" $ | fromYaml }}
{{- $claimName := printf "%s-%s-%d" $volume $name $node }}
{{- if not (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claimName) }}
---
# The StatefulSet adopts this claim by its name.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $claimName }}
  labels: {{- include "payhub.selector" $ | nindent 4 }}
  annotations: {helm.sh/resource-policy: keep}
spec: {{- include "payhub.claimSpec" (list $ $claim) | nindent 2 }}
{{- end }}
{{- end }}
---
# A new volume stays where its first pod has run. Helm runs hooks one at a time, so they would all choose the same zone. These Jobs are
# scheduled together, and therefore spread the volumes as the nodes would.
{{- $job := dict "root" $ "node" (toString $node) }}
{{ include "payhub.restoreJob" (merge (dict "name" (printf "place-%d-%d" $node (int $.Release.Revision)) "args" (list "version")) $job) }}
---
# Helm runs these Jobs in the order of their weights, and stops at one that fails. The first one also replays the archive.
{{- $restore := concat (list "backup" "restore") $archive (list "--data" $data "--replace" "--node-id" (toString $node)) $shape }}
{{- $step := dict "name" (toString $node) "hook" "post-install,post-upgrade" "args" $restore }}
{{- if eq $node 0 }}{{ $_ := set $step "replay" $replay }}{{ end }}
{{ include "payhub.restoreJob" (merge $step $job) }}
{{- end }}
{{- end }}
