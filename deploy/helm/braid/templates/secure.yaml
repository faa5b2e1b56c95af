{{- if .Values.security.enabled }}
{{- $keys := dict
    "listeners" (print "SASL_SSL://0.0.0.0:9092" (.Values.gateway.enabled | ternary ",GATEWAY://0.0.0.0:9096" ""))
    "listener.security.protocol.map" (print "ADMIN:SSL" (.Values.gateway.enabled | ternary ",GATEWAY:SASL_SSL" "") (empty (.Values.streams).enabled | ternary "" ",STREAM:SSL") (empty (.Values.mqtt).enabled | ternary "" ",MQTT:SSL"))
    "sasl.enabled.mechanisms" "SCRAM-SHA-512,SCRAM-SHA-256,PLAIN"
    "sasl.initial.users.file" "/etc/braid/users.properties"
    "authorizer.class.name" "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
    "super.users" "User:admin"
    "mirror.secret.key.file" "/etc/braid/mirror.key"
    "ssl.keystore.type" "PEM"
    "ssl.keystore.location" "/etc/braid/clients.pem"
    "cluster.tls.key.file" "/etc/braid/node.key"
    "cluster.tls.certificate.file" "/etc/braid/node.pem"
    "cluster.tls.authority.file" "/etc/braid/cluster-authority.pem"
    "raft.tls.key.file" "/etc/braid/node.key"
    "raft.tls.certificate.file" "/etc/braid/node.pem"
    "raft.tls.authority.file" "/etc/braid/cluster-authority.pem" }}
{{- /* A scraper that follows the pods' annotations cannot send a password, so it gets pseudonyms instead of names. */}}
{{- if .Values.monitoring.podMonitor }}{{ $_ := set $keys "metrics.password.file" "/etc/braid/metrics.password" }}{{ end }}
{{- /* This ConfigMap takes precedence, so it omits the keys that the user sets. */}}
{{- range keys .Values.config }}{{ $_ := unset $keys . }}{{ end -}}
# Enables TLS on all connections and client authentication for a new cluster. First create the secret: see docs/guides/deploy.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-secure
  labels:
    {{ include "braid.label" . }}
data:
  CLIENT_PROTOCOL: SASL_SSL
  {{- include "braid.variables" $keys | nindent 2 }}
{{- end }}
