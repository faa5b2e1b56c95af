{{- $factor := min .Values.replicas 3 }}
{{- $keys := dict
    "controller.quorum.voters" (include "braid.voters" .)
    "default.replication.factor" $factor
    "min.insync.replicas" (max 1 (sub $factor 1))
    "min.brokers.for.pool" $factor }}
{{- with .Values.objectStorage }}
  {{- range $key, $value := dict "url" .url "s3.region" .region "s3.endpoint" .endpoint }}
    {{- if $value }}{{ $_ := set $keys (print "remote.storage." $key) $value }}{{ end }}
  {{- end }}
{{- end }}
{{- if .Values.gateway.enabled }}
  {{- $_ := set $keys "listeners" "PLAINTEXT://0.0.0.0:9092,GATEWAY://0.0.0.0:9096" }}
  {{- $_ := set $keys "listener.security.protocol.map" "GATEWAY:PLAINTEXT" }}
  {{- $_ := set $keys "listener.name.gateway.gateway" true }}
{{- end }}
{{- if (.Values.streams).enabled }}
  {{- $service := print .Release.Name "-streams" }}
  {{- $qualified := print $service "." .Release.Namespace }}
  {{- $_ := set $keys "stream.listener" "0.0.0.0:9645" }}
  {{- $_ := set $keys "http.host.names" (printf "%s,%s,%s.svc,%s.svc.cluster.local" $service $qualified $qualified $qualified) }}
  {{- with .Values.streams.allowedOrigins }}{{ $_ := set $keys "stream.allowed.origins" (join "," .) }}{{ end }}
{{- end }}
{{- if (.Values.streams).keysSecret }}{{ $_ := set $keys "stream.token.keys.file" "/etc/braid-streams/keys" }}{{ end }}
{{- if (.Values.mqtt).enabled }}{{ $_ := set $keys "mqtt.listener" (print "0.0.0.0:" (include "braid.mqttPort" .)) }}{{ end }}
{{- if (.Values.mqtt).deviceCaSecret }}
  {{- $_ := set $keys "listener.name.mqtt.ssl.client.auth" "requested" }}
  {{- $_ := set $keys "listener.name.mqtt.ssl.truststore.type" "PEM" }}
  {{- $_ := set $keys "listener.name.mqtt.ssl.truststore.location" "/etc/braid-mqtt/ca.crt" }}
{{- end }}
{{- range $key, $value := .Values.config }}{{ $_ := set $keys $key $value }}{{ end -}}
# Holds keys of docs/reference/configuration.md as BRAID_<KEY>. Changes take effect when the pods restart.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels:
    {{ include "braid.label" . }}
data:
  # The memory limit must cover the heap, the direct memory, the JVM and the page cache; see docs/guides/sizing.md.
  BRAID_HEAP: {{ .Values.heap }}
  # The security protocol of the client listener, used in the advertised addresses.
  CLIENT_PROTOCOL: PLAINTEXT
  {{- include "braid.variables" $keys | nindent 2 }}
