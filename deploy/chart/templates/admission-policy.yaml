{{- /*
Has the API server refuse to delete a ready pod for an update while another pod is down. The StatefulSet's controller keeps trying, so the
update pauses. A disruption budget does not cover updates, and "kvorum.checkUpdate" sees only the moment of a `helm upgrade`.
*/ -}}
{{- if .Values.admissionPolicy.enabled -}}
{{- $name := include "kvorum.name" . -}}
{{- $policy := printf "%s.%s" $name .Release.Namespace -}}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $policy | quote }}
  labels: {{- include "kvorum.labels" . | nindent 4 }}
spec:
  # A fault in the policy must not leave pods that nobody can delete.
  failurePolicy: Ignore
  paramKind: {apiVersion: apps/v1, kind: StatefulSet}
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE]}
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ .Release.Namespace | quote }}}
    objectSelector:
      matchLabels: {{- include "kvorum.nodeLabels" . | nindent 8 }}
  variables:
    - name: isReady
      expression: >-
        !has(oldObject.metadata.deletionTimestamp) &&
        oldObject.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
    # The controller deletes the first pod before it records the new revision.
    - name: isToBeUpdated
      expression: >-
        params.spec.updateStrategy.type == 'RollingUpdate' &&
        int(oldObject.metadata.labels['apps.kubernetes.io/pod-index']) < params.spec.replicas &&
        (params.status.?observedGeneration.orValue(0) < params.metadata.generation ||
        oldObject.metadata.labels['controller-revision-hash'] != params.status.updateRevision)
    - name: readyPods
      expression: params.status.?readyReplicas.orValue(0)
  validations:
    - expression: >-
        !variables.isReady || !variables.isToBeUpdated ||
        (variables.readyPods >= params.spec.replicas && variables.readyPods >= params.status.replicas)
      reason: Forbidden
      message: >-
        Another pod is down, so the update continues once all pods are ready.
        If the update is the repair, see "Repair a pod" in Kvorum's operate/kubernetes.md
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $policy | quote }}
  labels: {{- include "kvorum.labels" . | nindent 4 }}
spec:
  policyName: {{ $policy | quote }}
  paramRef:
    name: {{ $name | quote }}
    namespace: {{ .Release.Namespace | quote }}
    parameterNotFoundAction: Allow
  validationActions: [Deny]
{{- end }}
