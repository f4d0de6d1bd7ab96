{{/* The template of the nodes' pods. Any change to it restarts them. */}}
{{- define "kvorum.nodePod" -}}
{{- $env := concat (include "kvorum.nodeEnv" . | fromYamlArray) (.Values.extraEnv | default list) -}}
{{- $checksum := dict "checksum/config" (include "kvorum.configNeedingRestart" . | sha256sum) -}}
{{- $name := include "kvorum.name" . -}}
metadata:
  labels: {{- merge (include "kvorum.nodeLabels" . | fromYaml) .Values.podLabels | toYaml | nindent 4 }}
  annotations: {{- mergeOverwrite $checksum (.Values.podAnnotations | default dict) | toYaml | nindent 4 }}
spec:
  {{- include "kvorum.pod" . | nindent 2 }}
  terminationGracePeriodSeconds: {{ include "kvorum.gracePeriod" . }}
  topologySpreadConstraints:
    - topologyKey: topology.kubernetes.io/zone
      maxSkew: 1
      whenUnsatisfiable: {{ .Values.zoneSpread }}
      labelSelector:
        matchLabels: {{- include "kvorum.nodeLabels" . | nindent 10 }}
  affinity:
    {{- with .Values.affinity }}
    {{- toYaml . | nindent 4 }}
    {{- else }}
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels: {{- include "kvorum.nodeLabels" . | nindent 16 }}
    {{- end }}
  containers:
    - {{ include "kvorum.container" . | indent 6 | trim }}
      args: [server, --conf, /etc/kvorum/config/node.json]
      env: {{- include "kvorum.env" $env | nindent 8 }}
      ports:
        - {name: api, containerPort: {{ int .Values.port }}}
      # Plain HTTP, which a node allows for its probes in every tls.mode. A node is live while it recovers or converts its data.
      startupProbe:
        httpGet: {path: /health/live, port: api}
        periodSeconds: 2
        timeoutSeconds: 2
        failureThreshold: 300
      livenessProbe:
        httpGet: {path: /health/live, port: api}
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 6
      # Not /health/ready, which is 200 on an empty disk: an update would stop the next replica too early.
      # Nor /health/usable: a network fault would drop all pods at once, and a full one would block the update that gives it room.
      readinessProbe:
        httpGet: {path: /health/serving, port: api}
        periodSeconds: 2
        timeoutSeconds: 2
        failureThreshold: 2
      {{- with .Values.preStopSeconds }}
      lifecycle:
        preStop: {sleep: {seconds: {{ int . }}}}
      {{- end }}
      resources: {{- include "kvorum.resources" (list "resources" .Values.resources (dict "cpu" "500m" "memory" "1Gi")) | nindent 8 }}
      volumeMounts:
        {{- include "kvorum.nodeMounts" . | nindent 8 }}
        {{- with .Values.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    - name: config
      configMap:
        name: {{ $name | quote }}
        items: [{key: node.json, path: node.json}]
    {{- if .Values.tls.enabled }}
    - name: tls
      secret: {{- include "kvorum.secretFiles" (list (include "kvorum.tlsSecret" .) "tls.crt" "tls.key" "ca.crt") | nindent 8 }}
    {{- end }}
    {{- with .Values.accounts.secretName }}
    - name: accounts
      secret: {{- include "kvorum.secretFiles" (list . "accounts.json") | nindent 8 }}
    {{- end }}
    {{- with .Values.clusterSecret.secretName }}
    - name: cluster-secret
      secret: {{- include "kvorum.secretFiles" (list . "cluster.secret") | nindent 8 }}
    {{- end }}
    {{- with .Values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
