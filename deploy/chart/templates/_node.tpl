{{/* The variables and the mounts of a node, without those that the user adds. */}}
{{- define "kvorum.nodeEnv" -}}
- name: KVORUM_NODE_ID
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
# Kubernetes copies this label from the machine from 1.35 on. Without it the node has no zone.
- name: KVORUM_NODE_ZONE
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
- name: KVORUM_HTTP_ADVERTISED
  value: "$(KVORUM_NODE_ID).{{ include "kvorum.nodesDomain" . }}:{{ int .Values.port }}"
- name: KVORUM_CLUSTER_PEERS
  valueFrom: {configMapKeyRef: {name: {{ include "kvorum.name" . | quote }}, key: peers}}
{{- end }}

{{- define "kvorum.nodeMounts" -}}
- {name: data, mountPath: /data}
- {name: config, mountPath: /etc/kvorum/config, readOnly: true}
{{- if .Values.tls.enabled }}
- {name: tls, mountPath: /etc/kvorum/tls, readOnly: true}
{{- end }}
{{- if .Values.accounts.secretName }}
- {name: accounts, mountPath: /etc/kvorum/accounts, readOnly: true}
{{- end }}
{{- if .Values.clusterSecret.secretName }}
- {name: cluster-secret, mountPath: /etc/kvorum/cluster-secret, readOnly: true}
{{- end }}
{{- end }}

{{/* A setting in milliseconds, or with units as in 1m30s, in seconds and rounded up. The node refuses what is no duration. */}}
{{- define "kvorum.seconds" -}}
{{- $units := dict "" 1 "ms" 1 "mil" 1 "s" 1000 "sec" 1000 "m" 60000 "min" 60000 "h" 3600000 "hr" 3600000 "hou" 3600000 -}}
{{- $millis := 0 -}}
{{- range regexFindAll "[0-9.]+ *[a-z]{0,3}" (toString . | lower) -1 -}}
{{- $millis = addf $millis (mulf (regexFind "[0-9.]+" .) (get $units (regexFind "[a-z]+" .) | default 0)) -}}
{{- end -}}
{{- divf $millis 1000 | ceil -}}
{{- end }}

{{/* By default long enough for preStop, the longest request, and 25 seconds for the snapshot. */}}
{{- define "kvorum.gracePeriod" -}}
{{- $preStop := int .Values.preStopSeconds -}}
{{- $request := include "kvorum.seconds" (((.Values.config).quorum).maxTimeoutMs | default 30000) | int -}}
{{- $seconds := .Values.terminationGracePeriodSeconds | default (max 60 (add $preStop $request 25)) | int -}}
{{- if lt $seconds $preStop -}}
{{- fail (printf "terminationGracePeriodSeconds (%d) is less than preStopSeconds (%d). Raise it, or leave it out" $seconds $preStop) -}}
{{- end -}}
{{- $seconds -}}
{{- end }}
