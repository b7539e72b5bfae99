{{- if and .Values.config.engine (gt (int (.Values.config.engine.replicationFactor | default 1)) (int .Values.replicas)) }}
{{- fail "config.engine.replicationFactor is larger than replicas: a partition cannot have more replicas than there are nodes" }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "payhub.name" . }}
  labels: {{- include "payhub.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "payhub.name" . }}-nodes
  replicas: {{ (.Values.restore | default dict).enabled | default false | ternary 0 .Values.replicas }}
  # Nodes wait for each other when the cluster is new, so all start at once. An upgrade goes one by one.
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  selector:
    matchLabels: {{- include "payhub.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "payhub.labels" . | nindent 8 }}
      annotations:
        # A changed configuration restarts the nodes, one by one.
        checksum/config: {{ include "payhub.config" . | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "payhub.pod" . | nindent 6 }}
      # A node drains within 10 seconds.
      terminationGracePeriodSeconds: 30
      {{- include "payhub.placement" (list . (include "payhub.selector" .)) | nindent 6 }}
      containers:
        - name: payhub
          {{- include "payhub.container" . | nindent 10 }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          args: [server, --config, /etc/payhub/config/payhub.yaml]
          env:
            - name: PAYHUB_ENGINE_NODE_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - {name: PAYHUB_NODE_ADVERTISE, value: "$(POD_IP):26501"}
            - {name: PAYHUB_GOSSIP_ADVERTISE, value: "$(POD_IP):26502"}
          ports:
            - {name: grpc, containerPort: 26500}
            - {name: http, containerPort: 8080}
            - {name: management, containerPort: 9600}
            - {name: node, containerPort: 26501}
            - {name: gossip, containerPort: 26502}
            - {name: gossip-udp, containerPort: 26502, protocol: UDP}
            {{- range $name, $l := include "payhub.outside" . | fromYaml }}
            - {name: {{ $name }}, containerPort: {{ $l.port }}}
            {{- end }}
          # A new cluster waits for all its nodes, so allow ten minutes.
          startupProbe:
            {{- include "payhub.probe" "--started" | nindent 12 }}
            periodSeconds: 5
            failureThreshold: 120
          readinessProbe:
            {{- include "payhub.probe" "--ready" | nindent 12 }}
            periodSeconds: 5
          livenessProbe:
            {{- include "payhub.probe" "--live" | nindent 12 }}
            periodSeconds: 10
            failureThreshold: 6
          volumeMounts:
            {{- include "payhub.claimMounts" . | trim | nindent 12 }}
            {{- include "payhub.fileMounts" . | nindent 12 }}
      volumes: {{- include "payhub.fileVolumes" . | nindent 8 }}
  volumeClaimTemplates:
    {{- range $name, $claim := include "payhub.claims" . | fromYaml }}
    - metadata: {name: {{ $name }}}
      spec: {{- include "payhub.claimSpec" (list $ $claim) | nindent 8 }}
    {{- end }}
