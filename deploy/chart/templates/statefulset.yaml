{{- include "kvorum.checkValues" . -}}
{{- include "kvorum.checkChange" . -}}
{{- $name := include "kvorum.name" . -}}
{{- $pod := include "kvorum.nodePod" . -}}
{{- $strategy := .Values.updateStrategy -}}
{{- $checksum := print $strategy $pod | sha256sum -}}
{{- if and .Release.IsUpgrade (eq $strategy "RollingUpdate") -}}
  {{- include "kvorum.checkUpdate" (list . $checksum) -}}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "kvorum.labels" . | nindent 4 }}
  annotations:
    # Tells the next upgrade whether it restarts pods.
    checksum/update: {{ $checksum | quote }}
spec:
  replicas: {{ int .Values.replicas }}
  serviceName: {{ $name }}-nodes
  # No founder is ready before all are there. Updates still go one pod after the other.
  podManagementPolicy: Parallel
  updateStrategy: {type: {{ $strategy }}}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels: {{- include "kvorum.nodeLabels" . | nindent 6 }}
  template: {{- $pod | nindent 4 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote .Values.storage.size }}}
