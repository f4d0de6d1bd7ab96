{{/*
Short enough for the longest suffix, that of the members' job, within the 63 characters of a label. Unlike a service's name, that of a
release may have dots and begin with a digit. The hash keeps "a.b" apart from "a-b".
*/}}
{{- define "kvorum.name" -}}
{{- $instance := include "kvorum.instance" . -}}
{{- $derived := ternary $instance (printf "%s-kvorum" $instance) (contains "kvorum" $instance) -}}
{{- $name := .Values.fullnameOverride | default $derived | trunc 46 | trimSuffix "-" -}}
{{- if regexMatch "^[a-z]([-a-z0-9]*[a-z0-9])?$" $name -}}
{{- $name -}}
{{- else -}}
{{- printf "kvorum-%s-%s" ($instance | replace "." "-" | trunc 32) (sha256sum $instance | trunc 6) -}}
{{- end -}}
{{- end }}

{{/* What tells this cluster from the others in the namespace, also from a second one in the same release. */}}
{{- define "kvorum.instance" -}}
{{- $instance := list .Release.Name .Values.nameSuffix | compact | join "-" -}}
{{- if and .Values.nameSuffix (gt (len $instance) 46) -}}
{{- $instance = printf "%s%s" (trunc 40 $instance) (sha256sum $instance | trunc 6) -}}
{{- end -}}
{{- $instance -}}
{{- end }}

{{- define "kvorum.releaseLabels" -}}
app.kubernetes.io/name: kvorum
app.kubernetes.io/instance: {{ include "kvorum.instance" . | quote }}
{{- end }}

{{/* The component keeps the jobs' pods out of the services and the disruption budget. */}}
{{- define "kvorum.nodeLabels" -}}
{{ include "kvorum.releaseLabels" . }}
app.kubernetes.io/component: node
{{- end }}

{{- define "kvorum.labels" -}}
{{ include "kvorum.releaseLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{/* The host by which clients call. */}}
{{- define "kvorum.host" -}}
{{ include "kvorum.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* Each pod has its name below this one. */}}
{{- define "kvorum.nodesDomain" -}}
{{ include "kvorum.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The pods' names, which are the nodes' ids, with commas between them. */}}
{{- define "kvorum.ids" -}}
{{- range $i := until (int .Values.replicas) }}{{ if $i }},{{ end }}{{ include "kvorum.name" $ }}-{{ $i }}{{ end -}}
{{- end }}

{{- define "kvorum.tlsSecret" -}}
{{ .Values.tls.secretName | default (printf "%s-tls" (include "kvorum.name" .)) }}
{{- end }}

{{/* The configuration file. It holds nothing that depends on replicas, because the pods restart when it changes. */}}
{{- define "kvorum.config" -}}
{{- if and .Values.accounts.secretName (not .Values.tls.enabled) (not .Values.clusterSecret.secretName) -}}
{{- fail "With accounts, the nodes must authenticate each other: set tls.enabled or clusterSecret.secretName" -}}
{{- end -}}
{{- range list "node.id" "node.dataDir" "node.zone" "http.host" "http.port" "http.advertised" "cluster.peers" "cluster.join" -}}
{{- $path := splitList "." . -}}
{{- if hasKey (get $.Values.config (first $path) | default dict) (last $path) -}}
{{- fail (printf "Remove config.%s: the chart derives it from the pod and from the values port and replicas" .) -}}
{{- end -}}
{{- end -}}
{{- /* With the namespace, because a stale address may lead to the pod of the same name in another one. */ -}}
{{- $name := printf "%s.%s" (include "kvorum.name" .) .Release.Namespace | trunc 64 -}}
{{- $access := dict -}}
{{- $config := dict
      "node" (dict "dataDir" "/data")
      "http" (dict "port" (int .Values.port))
      "cluster" (dict "name" $name "founders" "all")
      "access" $access -}}
{{- if eq (toString .Values.storage.engine) "disk" -}}
{{- $_ := set $config "storage" (dict "engine" "disk") -}}
{{- end -}}
{{- if .Values.tls.enabled -}}
{{- $_ := set $config "tls" (dict
      "mode" "required"
      "certificateFile" "/etc/kvorum/tls/tls.crt"
      "keyFile" "/etc/kvorum/tls/tls.key"
      "authoritiesFile" "/etc/kvorum/tls/ca.crt"
      "nodeCommonName" "kvorum-node") -}}
{{- end -}}
{{- if .Values.accounts.secretName -}}
{{- $_ := set $access "accountsFile" "/etc/kvorum/accounts/accounts.json" -}}
{{- end -}}
{{- if .Values.clusterSecret.secretName -}}
{{- $_ := set $access "clusterSecretFile" "/etc/kvorum/cluster-secret/cluster.secret" -}}
{{- end -}}
{{- mergeOverwrite $config .Values.config | toPrettyJson -}}
{{- end }}

{{/* The configuration without the quotas and the rate limit of tasks, which running nodes reload. A salvage must restart no other pod. */}}
{{- define "kvorum.configNeedingRestart" -}}
{{- $config := omit (include "kvorum.config" . | fromJson) "tasks" -}}
{{- $storage := omit ($config.storage | default dict) "quotas" "salvage" -}}
{{- ternary (omit $config "storage") (set $config "storage" $storage) (empty $storage) | toPrettyJson -}}
{{- end }}

{{/* While TLS is optional, some pods may not speak it yet. */}}
{{- define "kvorum.scheme" -}}
{{- $mode := include "kvorum.config" . | fromJson | dig "tls" "mode" "off" | toString -}}
{{- ternary "https" "http" (and .Values.tls.enabled (eq $mode "required")) -}}
{{- end }}

{{/* What the pods of nodes and jobs have in common. */}}
{{- define "kvorum.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
{{- with .Values.serviceAccount.name }}
serviceAccountName: {{ quote . }}
{{- end }}
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{- uniq . | toYaml | nindent 2 }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* What their containers have in common. */}}
{{- define "kvorum.container" -}}
name: kvorum
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
{{- end }}

{{/* A volume with only some keys of a secret. Takes a list of the secret's name and these keys. */}}
{{- define "kvorum.secretFiles" -}}
secretName: {{ first . | quote }}
{{- /* 0440, which YAML parsers read in different ways. */}}
defaultMode: 288
items:
  {{- range rest . }}
  - {key: {{ quote . }}, path: {{ quote . }}}
  {{- end }}
{{- end }}
