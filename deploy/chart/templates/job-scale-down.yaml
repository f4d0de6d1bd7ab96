{{- /*
Lets go of the nodes whose pods are about to be deleted, and waits until the others hold their keys. It changes nothing unless
replicas falls. An upgrade that is known to delete no pod skips it, so that a cluster that is down can still be repaired. A rollback
uses the hooks as they were rendered long ago, so it never skips it.

`helm template` cannot know what is installed, and Argo CD runs the hook before every sync, also the first. There the job finds out by
itself, from the peers in the ConfigMap of the sync before. The command of 0.3 cannot do that.
*/ -}}
{{- if (.Values.jobs).scaleDown -}}
{{- $name := include "kvorum.name" . -}}
{{- $job := dict "chart" . "component" "scaling" "args" (list "cluster" "set" "--keep" (include "kvorum.ids" .) "--wait") -}}
{{- $deletesNoPod := false -}}
{{- if include "kvorum.canLookUp" . -}}
  {{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "replicas" 0 -}}
  {{- $deletesNoPod = le (max $running (include "kvorum.appliedReplicas" .)) (int .Values.replicas) -}}
{{- else if not (regexMatch `^v?0\.3\.` (toString .Values.image.tag)) -}}
  {{- $peers := dict "name" $name "optional" true "items" (list (dict "key" "peers" "path" "peers")) -}}
  {{- $_ := set $job "args" (concat $job.args (list "--peers-file" "/etc/kvorum/applied/peers")) -}}
  {{- $_ := set $job "volume" (dict "name" "applied" "configMap" $peers) -}}
  {{- $_ := set $job "mount" (dict "name" "applied" "mountPath" "/etc/kvorum/applied" "readOnly" true) -}}
  {{- $_ := set $job "isEarly" true -}}
{{- end -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-scale-down
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "kvorum.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: {{ if not $deletesNoPod }}pre-upgrade,{{ end }}pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    # Argo CD ignores Helm's hooks in a chart that has one of its own.
    argocd.argoproj.io/hook: PreSync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
spec:
  backoffLimit: 2
  template: {{- include "kvorum.jobPod" $job | nindent 4 }}
{{- end }}
