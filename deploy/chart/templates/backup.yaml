{{- if .Values.backup.enabled -}}
{{- $backup := .Values.backup -}}
{{- $schedule := include "kvorum.backupSchedule" . -}}
{{- $keep := $backup.keep | default 7 | int -}}
{{- $args := list "backup" "--dir" "/backups" "--keep" (toString $keep) -}}
{{- if $backup.compress -}}{{- $args = append $args "--compress" -}}{{- end -}}
{{- $claim := $backup.existingClaim | default (printf "%s-backups" (include "kvorum.name" .)) -}}
{{- $job := dict
      "chart" .
      "component" "backup"
      "tokenKey" $backup.tokenKey
      "resources" (include "kvorum.resources" (list "backup.resources" $backup.resources (dict "cpu" "100m" "memory" "256Mi")))
      "volume" (dict "name" "backups" "persistentVolumeClaim" (dict "claimName" $claim))
      "mount" (dict "name" "backups" "mountPath" "/backups") -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "kvorum.cronJobPrefix" . }}-backup
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "kvorum.labels" . | nindent 4 }}
spec:
  schedule: {{ quote $schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 6
      # No deadline, which a large backup would pass. The command gives up by itself when the cluster stops responding.
      template: {{- include "kvorum.jobPod" (set $job "args" $args) | nindent 8 }}
{{- if not $backup.existingClaim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $claim }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "kvorum.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  accessModes: [ReadWriteOnce]
  {{- with ($backup.storage).className | default .Values.storage.className }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests: {storage: {{ ($backup.storage).size | default "20Gi" | quote }}}
---
{{- /* Most storage classes bind a claim only once a pod uses it, and `helm --wait` waits for that. */}}
{{- $pod := include "kvorum.jobPod" (set $job "args" (list "backups" "sleep" "1s")) }}
{{ include "kvorum.releaseJob" (dict "chart" . "suffix" "volume" "pod" $pod "backoffLimit" 2) }}
{{- end }}
---
{{- $_ := unset $job "tokenKey" }}
{{- $_ := set $job.mount "readOnly" true }}
# Never runs by itself. `kubectl create job --from` makes a pod of it that only waits, so that `kubectl exec` can fetch or restore a backup.
# With the args `restore FILE --resume --discover`, the job restores by itself, and its next pod continues where the last one stopped.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "kvorum.cronJobPrefix" . }}-restore
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "kvorum.labels" . | nindent 4 }}
spec:
  schedule: "@yearly"
  suspend: true
  jobTemplate:
    spec:
      backoffLimit: 6
      podFailurePolicy:
        rules:
          - action: Ignore
            onPodConditions: [{type: DisruptionTarget, status: "True"}]
          # Another attempt would meet the same file and the same data.
          - action: FailJob
            onExitCodes: {operator: In, values: [1, 2, 3, 4]}
      # A long restore ends while nobody watches, so its log stays for a week.
      ttlSecondsAfterFinished: 604800
      template: {{- include "kvorum.jobPod" (set $job "args" (list "backups" "sleep" "4h")) | nindent 8 }}
{{- end }}
