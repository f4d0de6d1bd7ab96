{{/* Refuses values that do not fit each other, which the schema cannot say. */}}
{{- define "kvorum.checkValues" -}}
{{- if eq (toString .Values.enabled) "false" -}}
  {{- fail (printf "enabled=false needs \"condition: %s.enabled\" on the dependency in the parent's Chart.yaml" .Chart.Name) -}}
{{- end -}}
{{- if eq (int .Values.replicas) 2 -}}
  {{- fail "Set replicas to 1, or to 3 or more: two nodes tolerate no failure, and a second node gets keys only when a third joins" -}}
{{- end -}}
{{- if ((.Values.config).storage).engine -}}
  {{- fail "Remove config.storage.engine, and set the value storage.engine instead" -}}
{{- end -}}
{{- if and (eq (toString .Values.storage.engine) "disk") (lt (include "kvorum.quantity" .Values.storage.size | float64) 1e9) -}}
  {{- fail (printf "storage.size is %s, but the disk engine needs at least 1G for its log and compactions" .Values.storage.size) -}}
{{- end -}}
{{- range .Values.extraEnv -}}
  {{- if eq .name "KVORUM_NODE_ID" -}}
    {{- fail "Remove KVORUM_NODE_ID from extraEnv: a node's id is the name of its pod" -}}
  {{- end -}}
{{- end -}}
{{- $volumes := list -}}
{{- $paths := list -}}
{{- range include "kvorum.nodeMounts" . | fromYamlArray -}}
  {{- $volumes = append $volumes .name -}}
  {{- $paths = append $paths .mountPath -}}
{{- end -}}
{{- range .Values.extraVolumes -}}
  {{- if has .name $volumes -}}
    {{- fail (printf "Rename %q in extraVolumes: the pod already has a volume with that name" .name) -}}
  {{- end -}}
  {{- $volumes = append $volumes .name -}}
{{- end -}}
{{- range .Values.extraVolumeMounts -}}
  {{- if not (has .name $volumes) -}}
    {{- fail (printf "extraVolumeMounts names the volume %q. Add it to extraVolumes" .name) -}}
  {{- else if has .mountPath $paths -}}
    {{- fail (printf "Change the mountPath %s in extraVolumeMounts: a volume is already mounted there" .mountPath) -}}
  {{- end -}}
  {{- $paths = append $paths .mountPath -}}
{{- end -}}
{{- include "kvorum.checkAccess" . -}}
{{- end }}

{{/* Refuses what the nodes would refuse at their start because of access.refuseOpen. */}}
{{- define "kvorum.checkAccess" -}}
{{- $config := include "kvorum.config" . | fromJson -}}
{{- $settings := dict
      "KVORUM_ACCESS_ACCOUNTS_FILE" ($config.access).accountsFile
      "KVORUM_JWT_KEYS_FILE" ($config.jwt).keysFile
      "KVORUM_ACCESS_REQUIRED" ($config.access).required
      "KVORUM_ACCESS_REFUSE_OPEN" ($config.access).refuseOpen -}}
{{- range .Values.extraEnv -}}
  {{- $_ := set $settings .name (.value | default .valueFrom) -}}
{{- end -}}
{{- if ne (toString $settings.KVORUM_ACCESS_REFUSE_OPEN | lower) "false" -}}
  {{- $open := "To let in everyone who can reach the pods, set config.access.refuseOpen=false" -}}
  {{- if not (or $settings.KVORUM_ACCESS_ACCOUNTS_FILE $settings.KVORUM_JWT_KEYS_FILE) -}}
    {{- fail (printf "The nodes have no accounts. Set accounts.secretName, as in the manual's operate/kubernetes.md. %s" $open) -}}
  {{- else if eq (toString $settings.KVORUM_ACCESS_REQUIRED | lower) "false" -}}
    {{- fail (printf "The nodes would not require their accounts. Remove config.access.required. %s" $open) -}}
  {{- end -}}
{{- end -}}
{{- end }}

{{/* Not empty where Helm can ask the API server, which `helm template` cannot. Even a list without items has a kind. */}}
{{- define "kvorum.canLookUp" -}}
{{- (lookup "apps/v1" "StatefulSet" .Release.Namespace "").kind | default "" -}}
{{- end }}

{{/* The replicas that Helm applied last, or 0. Unlike the StatefulSet's, they outlast `kubectl scale` and `helm uninstall`. */}}
{{- define "kvorum.appliedReplicas" -}}
{{- lookup "v1" "ConfigMap" .Release.Namespace (include "kvorum.name" .) | dig "data" "peers" "" | splitList "," | compact | len -}}
{{- end }}

{{/* Refuses a change that the installed cluster cannot follow, before Helm applies any part of it. */}}
{{- define "kvorum.checkChange" -}}
{{- $name := include "kvorum.name" . -}}
{{- $namespace := .Release.Namespace -}}
{{- $set := lookup "apps/v1" "StatefulSet" $namespace $name -}}
{{- $applied := include "kvorum.appliedReplicas" . | int -}}
{{- if and (.Values.jobs).scaleDown (lt (int .Values.replicas) $applied) -}}
  {{- $why := printf "The keys are on %d nodes, which must all be running to move them to %d." $applied (int .Values.replicas) -}}
  {{- if and $set (lt (dig "spec" "replicas" 0 $set | int) $applied) -}}
    {{- fail (printf "%s Upgrade with replicas=%d first, then lower it. After kubectl scale, Helm 4 needs --force-conflicts" $why $applied) -}}
  {{- else if and (not $set) (lookup "v1" "PersistentVolumeClaim" $namespace (printf "data-%s-0" $name)) -}}
    {{- fail (printf "%s Install with replicas=%d first, then lower it. For an empty cluster, delete the claims data-%s-*" $why $applied $name) -}}
  {{- end -}}
{{- end -}}
{{- range dig "spec" "volumeClaimTemplates" list $set -}}
  {{- $size := .spec.resources.requests.storage -}}
  {{- $class := .spec.storageClassName | default "" -}}
  {{- $isSameSize := eq (include "kvorum.quantity" $size | float64 | ceil) (include "kvorum.quantity" $.Values.storage.size | float64 | ceil) -}}
  {{- if not (and $isSameSize (eq $class ($.Values.storage.className | default ""))) -}}
    {{- fail (print
          (printf "A StatefulSet cannot change its storage.size (%s) or storage.className (%q). To grow the volumes, patch their claims, " $size $class)
          (printf "run \"kubectl -n %s delete statefulset %s --cascade=orphan\" and upgrade again. " $namespace $name)
          "See \"Grow the volumes\" in the manual's operate/kubernetes.md") -}}
  {{- end -}}
{{- end -}}
{{- end }}

{{/*
Refuses an update that would stop a ready pod while another is down. Takes a list of the chart's context and the checksum of the update.

Kubernetes replaces pods from the last to the first, and waits only for those that it has passed. So pods that are down do no harm if
they come after all ready ones, as after an update that failed at its first pod.
*/}}
{{- define "kvorum.checkUpdate" -}}
{{- $chart := first . -}}
{{- $name := include "kvorum.name" $chart -}}
{{- $namespace := $chart.Release.Namespace -}}
{{- if lookup "apps/v1" "StatefulSet" $namespace $name | dig "metadata" "annotations" "checksum/update" "" | ne (last .) -}}
  {{- $down := list -}}
  {{- range $id := include "kvorum.ids" $chart | splitList "," -}}
    {{- if not (lookup "v1" "Pod" $namespace $id | include "kvorum.isReady") -}}
      {{- $down = append $down $id -}}
    {{- else if $down -}}
      {{- fail (print
            (printf "This upgrade would restart the ready pods while others are down (%s), leaving keys without a majority. " (join ", " $down))
            "Wait until all pods are ready. If the upgrade is the repair, add --set updateStrategy=OnDelete, and then run "
            (printf "\"kubectl -n %s delete pod %s\". " $namespace (join " " $down))
            "See \"Repair a pod\" in the manual's operate/kubernetes.md") -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- end }}

{{/* Not empty if this pod is ready and is not being deleted. */}}
{{- define "kvorum.isReady" -}}
{{- if not (dig "metadata" "deletionTimestamp" "" .) -}}
  {{- range dig "status" "conditions" list . -}}
    {{- if and (eq .type "Ready") (eq .status "True") }}ready{{ end -}}
  {{- end -}}
{{- end -}}
{{- end }}
