{{- if .Values.restore.from -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-restore
  labels:
    {{ include "braid.label" . }}
data:
  # The options of "braid restore" for all pods, one per line.
  options: {{ include "braid.restoreOptions" . | quote }}
{{- end }}
