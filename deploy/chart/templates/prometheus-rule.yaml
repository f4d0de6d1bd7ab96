{{- $isShared := .Values.prometheusRule.shared -}}
{{- if and .Values.prometheusRule.enabled (or $isShared .Values.serviceMonitor.enabled .Values.backup.enabled) -}}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "kvorum.name" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- merge (include "kvorum.labels" . | fromYaml) .Values.prometheusRule.labels | toYaml | nindent 4 }}
spec:
  groups:
    {{- if $isShared }}
    {{- (.Files.Get "alerts.yml" | fromYaml).groups | required "alerts.yml of the chart has no groups: copy deploy/alerts.yml there" | toYaml | nindent 4 }}
    {{- end }}
    {{- $namespace := .Release.Namespace }}
    {{- /* Only the ServiceMonitor is known to give the targets these labels. */}}
    {{- if .Values.serviceMonitor.enabled }}
    {{- $service := printf "%s-nodes" (include "kvorum.name" .) }}
    - name: kvorum-pods
      rules:
        # The shared alerts report missing members, so this one is left with the pods that have never joined.
        - alert: KvorumPodsMissing
          expr: >-
            (count(up{job="kvorum",namespace="{{ $namespace }}",service="{{ $service }}"}) or vector(0)) < {{ int .Values.replicas }}
            unless on () ALERTS{alertname=~"KvorumNodesMissing|KvorumNodeDown",instance="",namespace="{{ $namespace }}",service="{{ $service }}"}
          for: 5m
          labels: {severity: critical, namespace: {{ quote $namespace }}, service: {{ $service }}}
          annotations:
            summary: "Prometheus finds {{ `{{ $value }}` }} of the {{ int .Values.replicas }} pods of {{ $namespace }}/{{ include "kvorum.name" . }}"
            runbook: src/docs/operate/runbook.md#nodes-have-vanished
    {{- end }}
    {{- if .Values.backup.enabled }}
    {{- $cronJob := printf "%s-backup" (include "kvorum.cronJobPrefix" .) }}
    {{- $selector := printf "{namespace=%q,cronjob=%q}" $namespace $cronJob }}
    {{- $hours := include "kvorum.backupMaxAgeHours" . }}
    - name: kvorum-backup
      rules:
        # A CronJob that never succeeded counts from its creation. Without kube-state-metrics the alarm fires, so that it is not blind.
        - alert: KvorumBackupTooOld
          expr: >-
            time() - (
              max(kube_cronjob_status_last_successful_time{{ $selector }})
              or max(kube_cronjob_created{{ $selector }})
              or vector(0)
            ) > {{ $hours }} * 3600
          for: 15m
          labels: {severity: warning, namespace: {{ quote $namespace }}, cronjob: {{ $cronJob }}}
          annotations:
            summary: kube-state-metrics reports no backup by {{ $namespace }}/{{ $cronJob }} in the last {{ $hours }} hours
            runbook: src/docs/operate/runbook.md#the-newest-backup-is-too-old
    {{- end }}
{{- end }}
