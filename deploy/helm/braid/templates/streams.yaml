{{- if (.Values.streams).enabled -}}
# The address for browsers and services. Any ready pod serves every stream.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-streams
  labels:
    {{ include "braid.label" . }}
  {{- with .Values.streams.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.streams.type | default "ClusterIP" }}
  selector:
    {{ include "braid.label" . }}
  ports:
    - name: streams
      port: {{ .Values.streams.port | default 9645 }}
      targetPort: streams
{{- end }}
