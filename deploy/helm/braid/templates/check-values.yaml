{{- /* Rejects the mistakes that values.schema.json cannot detect or explain. */}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,51}$" .Release.Name) }}
  {{- fail (printf "the release name %s cannot name a service and its pods; use a letter, then up to 51 letters, digits or hyphens" .Release.Name) }}
{{- end }}
{{- with .Values }}
  {{- if gt (int .controllers) (int .replicas) }}
    {{- fail (printf "controllers=%v exceeds replicas=%v; lower controllers" .controllers .replicas) }}
  {{- end }}
  {{- $limit := dig "limits" "memory" "" (.resources | default dict) | toString }}
  {{- $direct := .directMemory | default .heap }}
  {{- $heap := include "braid.mebibytes" .heap }}
  {{- $overhead := add 256 (div $heap 16) }}
  {{- $needed := add $heap (include "braid.mebibytes" $direct) $overhead }}
  {{- if and $limit (gt $needed (int64 (include "braid.quantityMebibytes" $limit))) (not (has "memory" .upgrade.skipChecks)) }}
    {{- fail (printf "heap=%s, directMemory=%s and %dMi for the JVM need %dMi, which exceeds resources.limits.memory=%s; raise the limit, or lower heap or directMemory. To proceed, add --set 'upgrade.skipChecks={memory}'" .heap $direct $overhead $needed $limit) }}
  {{- end }}
  {{- if and .restore.from (not (and .restore.point .restore.clusterId .objectStorage.url)) }}
    {{- fail "restore.from also needs restore.point, restore.clusterId and objectStorage.url, so that all pods restore the same cluster; set them" }}
  {{- end }}
  {{- if and (not .restore.from) (compact (values .restore)) }}
    {{- fail "restore.from is empty, so the other restore values have no effect; set it, or remove them" }}
  {{- end }}
  {{- if and .gateway.enabled (not .gateway.host) }}
    {{- fail "gateway.host is empty; set it to the name by which clients reach the gateway" }}
  {{- end }}
  {{- if and .gateway.enabled (not .security.enabled) (not .gateway.allowPlaintext) }}
    {{- fail "gateway.enabled=true would expose an unsecured cluster; set security.enabled or gateway.allowPlaintext" }}
  {{- end }}
  {{- if and (.streams).enabled (ne (.streams.type | default "ClusterIP") "ClusterIP") (not (or .security.enabled .streams.keysSecret)) }}
    {{- fail (printf "streams.type=%s would expose all topics without authentication; set streams.keysSecret or security.enabled" .streams.type) }}
  {{- end }}
  {{- if and (.mqtt).enabled (ne (.mqtt.type | default "ClusterIP") "ClusterIP") (not (or .security.enabled (.streams).keysSecret)) }}
    {{- fail (printf "mqtt.type=%s would expose all devices' messages without authentication; set security.enabled or streams.keysSecret" .mqtt.type) }}
  {{- end }}
  {{- if and (.mqtt).deviceCaSecret (not (and .mqtt.enabled .security.enabled)) }}
    {{- fail "mqtt.deviceCaSecret needs an MQTT listener with TLS; set mqtt.enabled and security.enabled" }}
  {{- end }}
  {{- if and (or (and (.streams).keysSecret (not (.mqtt).enabled)) (.streams).allowedOrigins) (not .streams.enabled) }}
    {{- fail "streams.enabled is false, so the other streams values have no effect; set it" }}
  {{- end }}
  {{- if and .security.secretName (not .security.enabled) }}
    {{- fail (printf "security.secretName=%s does not secure the cluster by itself; set security.enabled" .security.secretName) }}
  {{- end }}
  {{- if and (or .objectStorage.region .objectStorage.endpoint .objectStorage.credentialsSecret) (not .objectStorage.url) }}
    {{- fail "objectStorage.url is empty, so the other objectStorage values have no effect; set it" }}
  {{- end }}
  {{- range list "node.id" "broker.id" "process.roles" "broker.rack" "log.dir" "log.dirs" "controller.quorum.voters" "remote.storage.url"
      "listeners" "advertised.listeners" "listener.security.protocol.map" "admin.listener" "controller.listener" "raft.listener"
      "inter.broker.listener" "advertised.inter.broker.listener" "stream.listener" "mqtt.listener" }}
    {{- if hasKey $.Values.config . }}
      {{- fail (printf "config sets %s, which the chart manages; remove the key" .) }}
    {{- end }}
  {{- end }}
{{- end }}
