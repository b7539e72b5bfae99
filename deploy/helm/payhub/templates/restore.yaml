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
{{- $replay := concat (list "backup" "replay") $archive (list "--work" $data) }}
{{- $replay = concat $replay (list "--store" $store) .Values.restore.replayFlags }}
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
{{- $bound := list }}{{ $unbound := list }}
{{- range $node := until (int .Values.replicas) }}
{{- $isBound := false }}
{{- range $volume, $claim := include "payhub.claims" $ | fromYaml }}
{{- $claimName := printf "%s-%s-%d" $volume $name $node }}
{{- $existing := lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claimName }}
{{- $isBound = or $isBound (eq (dig "status" "phase" "" $existing) "Bound") }}
{{- if not $existing }}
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
{{- if $isBound }}{{ $bound = append $bound $node }}{{ else }}{{ $unbound = append $unbound $node }}{{ end }}
{{- end }}
{{- $previous := "" }}
{{- range $node := concat $bound $unbound }}
---
# A new volume stays where its first pod has run. A placeholder therefore occupies each node's machine until the restore ends. Those of
# the existing volumes are scheduled first, so that no new volume takes their machine.
{{- $job := dict "root" $ "node" (toString $node) }}
{{- $placeholder := printf "place-%d-%d" $node (int $.Release.Revision) }}
{{ include "payhub.restoreJob" (merge (dict "name" $placeholder "args" (list "idle") "after" $previous) $job) }}
{{- $previous = $placeholder }}
---
# Helm runs these Jobs in the order of their weights, and stops at one that fails. The first one also replays the archive.
{{- $restore := concat (list "backup" "restore") $archive (list "--data" $data "--replace" "--node-id" (toString $node)) $shape }}
{{- $step := dict "name" (toString $node) "hook" "post-install,post-upgrade" "args" $restore "beside" $placeholder }}
{{- if eq $node 0 }}{{ $_ := set $step "replay" $replay }}{{ end }}
{{ include "payhub.restoreJob" (merge $step $job) }}
{{- end }}
{{- end }}
