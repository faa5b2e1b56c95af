{{- if (.Values.mqtt).enabled -}}
# The address for devices. Any ready pod serves every device.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-mqtt
  labels:
    {{ include "braid.label" . }}
  {{- with .Values.mqtt.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.mqtt.type | default "ClusterIP" }}
  selector:
    {{ include "braid.label" . }}
  ports:
    - name: mqtt
      port: {{ .Values.mqtt.port | default (include "braid.mqttPort" .) }}
      targetPort: mqtt
{{- end }}
