{{- if .Values.gateway.enabled -}}
# The only address that external clients need. Any ready pod forwards their requests.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-gateway
  labels:
    {{ include "braid.label" . }}
  {{- with .Values.gateway.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.gateway.type }}
  {{- with .Values.gateway.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    {{ include "braid.label" . }}
  ports:
    - name: gateway
      port: {{ .Values.gateway.port }}
      targetPort: gateway
      {{- if eq .Values.gateway.type "NodePort" }}
      nodePort: {{ .Values.gateway.port }}
      {{- end }}
{{- end }}
