{{- $labels := merge (include "braid.label" . | fromYaml) .Values.monitoring.labels }}
{{- if .Values.monitoring.podMonitor }}
{{- $endpoint := omit .Values.monitoring.endpoint "port" "relabelings" }}
{{- if .Values.security.enabled }}
{{- $secret := .Values.security.secretName | default (print .Release.Name "-secure") }}
{{- /* The scraper connects to a pod's address, and braid secure puts the name localhost into every certificate. */}}
{{- range $field, $value := dict
    "scheme" "https"
    "tlsConfig" (dict "serverName" "localhost" "ca" (dict "secret" (dict "name" $secret "key" "authority.pem")))
    "basicAuth" (dict "username" (dict "name" (print .Release.Name "-metrics") "key" "username") "password" (dict "name" $secret "key" "metrics.password")) }}
  {{- if not (hasKey $endpoint $field) }}{{ $_ := set $endpoint $field $value }}{{ end }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-metrics
  labels:
    {{ include "braid.label" . }}
stringData:
  username: metrics
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{- toYaml $labels | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{ include "braid.label" . }}
  podMetricsEndpoints:
    - port: admin
      relabelings:
        # The alert rules depend on the job name.
        - targetLabel: job
          replacement: braid
        # Unlike its address, a pod's name survives a restart.
        - targetLabel: instance
          sourceLabels: [__meta_kubernetes_pod_name]
        {{- with .Values.monitoring.endpoint.relabelings }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with $endpoint }}{{ toYaml . | nindent 6 }}{{ end }}
{{- end }}
{{- if .Values.monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  labels: {{- toYaml $labels | nindent 4 }}
spec: {{- .Files.Get "files/alerts.yml" | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboards }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-dashboards
  labels:
    {{ include "braid.label" . }}
    grafana_dashboard: "1"
data:
  {{- range $path, $_ := .Files.Glob "files/dashboards/*.json" }}
  braid-{{ base $path }}: |
    {{- $.Files.Get $path | replace `"uid": "braid"` (printf `"uid": %q` $.Values.monitoring.datasource) | nindent 4 }}
  {{- end }}
{{- end }}
