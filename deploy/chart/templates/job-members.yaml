{{- /*
Makes every pod a member. A new pod joins by itself, but one that was let go and kept its volume needs an admin's word.
The job fails while no node answers, and while the move of an abandoned scale-down goes on. Its tries last an hour and a half or more.

Tools that apply the output of `helm template` leave a finished job alone, also one from an earlier time with this many replicas. So for
them, every rendering names a new job, which removes itself. For Argo CD it is a hook, because the new name would look like a change.
*/ -}}
{{- $args := list "cluster" "set" "--members" (include "kvorum.ids" .) "--wait" -}}
{{- $pod := include "kvorum.jobPod" (dict "chart" . "component" "scaling" "args" $args) -}}
{{- $backoffLimit := 20 -}}
{{- if include "kvorum.canLookUp" . -}}
{{ include "kvorum.releaseJob" (dict "chart" . "suffix" "members" "pod" $pod "backoffLimit" $backoffLimit) }}
{{- else -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "kvorum.name" . }}-members-{{ uuidv4 | trunc 8 }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "kvorum.labels" . | nindent 4 }}
  annotations:
    argocd.argoproj.io/hook: Sync
spec:
  backoffLimit: {{ $backoffLimit }}
  ttlSecondsAfterFinished: 3600
  template: {{- $pod | nindent 4 }}
{{- end }}
