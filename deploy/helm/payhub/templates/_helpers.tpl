{{- define "payhub.name" -}}
{{- if contains "payhub" .Release.Name }}{{ .Release.Name | trunc 40 | trimSuffix "-" }}{{ else }}{{ printf "%s-payhub" .Release.Name | trunc 40 | trimSuffix "-" }}{{ end }}
{{- end }}

{{- define "payhub.selector" -}}
app.kubernetes.io/name: payhub
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "payhub.labels" -}}
{{ include "payhub.selector" . }}
app.kubernetes.io/version: {{ .Values.image.tag | default .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{/* The enabled listeners for callers outside the cluster, by name, with their ports. */}}
{{- define "payhub.outside" -}}
{{- $enabled := dict }}
{{- range $name, $port := dict "scheme" 8443 "callbacks" 8444 }}
{{- if (get $.Values $name | default dict).enabled }}
{{- $_ := set $enabled $name (merge (dict "port" $port) (get $.Values $name)) }}
{{- end }}
{{- end }}
{{- toYaml $enabled }}
{{- end }}

{{/* payhub.yaml: the chart's own settings, overridden by .Values.config. */}}
{{- define "payhub.config" -}}
{{- $name := include "payhub.name" . }}
{{- $contacts := list }}
{{- range $i := until (int .Values.replicas) }}
{{- $contacts = append $contacts (printf "%s-%d.%s-nodes.%s.svc:26502" $name $i $name $.Release.Namespace) }}
{{- end }}
{{- $files := dict "cert" "/etc/payhub/tls/tls.crt" "key" "/etc/payhub/tls/tls.key" "ca" "/etc/payhub/tls/ca.crt" }}
{{- $own := dict
  "engine" (dict "data" "/var/lib/payhub" "clusterId" $name "clusterSize" (int .Values.replicas) "initialContactPoints" $contacts)
  "grpc" (dict "listen" "0.0.0.0:26500") "http" (dict "listen" "0.0.0.0:8080") "management" (dict "listen" "0.0.0.0:9600")
  "node" (dict "listen" "0.0.0.0:26501") "gossip" (dict "listen" "0.0.0.0:26502")
  "shutdown" (dict "delay" "5s")
  "gateway" (dict "security" (merge (dict "mode" "mtls") $files)) }}
{{- if .Values.hubKey.existing }}{{- $_ := set $own "hub" (dict "key" "/etc/payhub/hub/hub.key") }}{{- end }}
{{- range $listener, $l := include "payhub.outside" . | fromYaml }}
{{- $security := dict "cert" (printf "/etc/payhub/%s/tls.crt" $listener) "key" (printf "/etc/payhub/%s/tls.key" $listener) }}
{{- if eq $listener "scheme" }}{{- $_ := set $security "ca" "/etc/payhub/scheme/ca.crt" }}{{- end }}
{{- $_ := set $own $listener (dict "listen" (printf "0.0.0.0:%d" (int $l.port)) "security" $security) }}
{{- end }}
{{- toYaml (mergeOverwrite $own (deepCopy .Values.config)) }}
{{- end }}

{{/* Fails if each replica would keep a tenant's ledger in a file of its own. */}}
{{- define "payhub.checkLedgers" -}}
{{- if and (gt (int .Values.replicas) 1) (contains "connectors" (toString (dig "roles" "connectors" .Values.config))) }}
{{- range $tenant := dig "hub" "tenants" (list) .Values.config }}
{{- $t := kindIs "map" $tenant | ternary $tenant (dict "id" $tenant) }}
{{- $system := $t.accountSystem | default dict }}
{{- if and (eq ($system.kind | default "ledger") "ledger") (not (hasPrefix "postgres" ($system.url | default ""))) }}
{{- fail (printf "each replica would keep its own ledger of %v: set the tenant's accountSystem.url to postgres://…" $t.id) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* An exec probe, because an HTTP probe cannot present the node's certificate. */}}
{{- define "payhub.probe" -}}
exec:
  command: [payhub, health, {{ . }}, --cert, /etc/payhub/tls/tls.crt, --key, /etc/payhub/tls/tls.key, --ca, /etc/payhub/tls/ca.crt]
timeoutSeconds: 5
{{- end }}

{{/* What the pods of the nodes and of a restore share. */}}
{{- define "payhub.pod" -}}
serviceAccountName: {{ include "payhub.name" . }}
automountServiceAccountToken: false
# Service links would add PAYHUB_* variables that are not settings.
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* What their containers share. */}}
{{- define "payhub.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ with .Values.image.digest }}@{{ . }}{{ end }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
envFrom:
  - secretRef: {name: {{ .Values.secrets.existing }}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* Where pods run. The argument is a list of the root and of the labels of the pods that avoid each other. */}}
{{- define "payhub.placement" -}}
{{- $values := (first .).Values }}{{ $selector := last . -}}
affinity:
  podAntiAffinity:
    {{- if eq $values.antiAffinity "required" }}
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels: {{- $selector | nindent 12 }}
    {{- else }}
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {{- $selector | nindent 14 }}
    {{- end }}
{{- if ne ($values.zoneSpread | default "none") "none" }}
topologySpreadConstraints:
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: {{ eq $values.zoneSpread "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
    labelSelector:
      matchLabels: {{- $selector | nindent 8 }}
{{- end }}
{{- end }}

{{/* A node's claims by their names, with their folders and sizes. */}}
{{- define "payhub.claims" -}}
data: {path: /var/lib/payhub, size: {{ .Values.storage.size | toJson }}}
{{- with .Values.storage.streams }}
streams: {path: /var/lib/payhub/streams, size: {{ toJson . }}}
{{- end }}
{{- end }}

{{/* The spec of a claim. The argument is a list of the root and of an entry of payhub.claims. */}}
{{- define "payhub.claimSpec" -}}
accessModes: [ReadWriteOnce]
{{- with (first .).Values.storage.className }}
storageClassName: {{ . }}
{{- end }}
resources: {requests: {storage: {{ (last .).size | toJson }}}}
{{- end }}

{{- define "payhub.claimMounts" -}}
{{- range $name, $claim := include "payhub.claims" . | fromYaml }}
- {name: {{ $name }}, mountPath: {{ $claim.path }}}
{{- end }}
{{- end }}

{{/* The Secrets that pods mount, by the names of their volumes. */}}
{{- define "payhub.secrets" -}}
tls: {path: /etc/payhub/tls, secret: {{ .Values.tls.existing | quote }}}
{{- with .Values.hubKey.existing }}
hub: {path: /etc/payhub/hub, secret: {{ quote . }}}
{{- end }}
{{- range $name, $l := include "payhub.outside" . | fromYaml }}
{{ $name }}: {path: /etc/payhub/{{ $name }}, secret: {{ quote $l.tlsSecret }}}
{{- end }}
{{- range $name, $secret := .Values.keys }}
keys-{{ $name }}: {path: /etc/payhub/keys/{{ $name }}, secret: {{ quote $secret }}}
{{- end }}
{{- end }}

{{/* The configuration and the Secrets, which the pods of the nodes and of a restore mount. */}}
{{- define "payhub.fileMounts" -}}
- {name: config, mountPath: /etc/payhub/config, readOnly: true}
{{- range $name, $s := include "payhub.secrets" . | fromYaml }}
- {name: {{ $name }}, mountPath: {{ $s.path }}, readOnly: true}
{{- end }}
{{- end }}

{{- define "payhub.fileVolumes" -}}
- name: config
  configMap: {name: {{ include "payhub.name" . }}}
{{- range $name, $s := include "payhub.secrets" . | fromYaml }}
- name: {{ $name }}
  secret: {secretName: {{ $s.secret }}, defaultMode: 0440}
{{- end }}
{{- end }}
