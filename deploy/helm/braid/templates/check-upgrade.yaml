{{- /* Rejects changes that can stop a running cluster or lose its data. Without a cluster, as in "helm template", lookup finds nothing. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
  {{- $config := (lookup "v1" "ConfigMap" $.Release.Namespace $.Release.Name).data | default dict }}
  {{- $secured := not (empty (lookup "v1" "ConfigMap" $.Release.Namespace (print $.Release.Name "-secure"))) }}
  {{- $running := int .spec.replicas }}
  {{- $problems := dict }}
  {{- $restore := dig "data" "options" "" (lookup "v1" "ConfigMap" $.Release.Namespace (print $.Release.Name "-restore")) }}
  {{- $restoring := and $restore (not .status.readyReplicas) }}
  {{- if and $.Values.restore.from (not $restoring) (ne $restore (include "braid.restoreOptions" $)) }}
    {{- $_ := set $problems "restore" "restore fills only the empty volumes of a new installation; remove the restore values" }}
  {{- else if and $restoring (not $.Values.restore.from) }}
    {{- $_ := set $problems "restore" "no pod is ready, so without the restore values an empty cluster could start; keep them" }}
  {{- end }}
  {{- if and (lt (int .status.readyReplicas) $running) (not $restoring) }}
    {{- $_ := set $problems "ready" (printf "only %d of %d pods are ready, so restarting another can stop writes; wait for them" (int .status.readyReplicas) $running) }}
  {{- end }}
  {{- if lt (int $.Values.replicas) $running }}
    {{- $_ := set $problems "replicas" (printf "replicas=%v removes brokers that may hold data; run 'braid shards drain' for each first" $.Values.replicas) }}
  {{- end }}
  {{- if ne (include "braid.voters" $) (get $config "BRAID_CONTROLLER_QUORUM_VOTERS") }}
    {{- $_ := set $problems "controllers" (printf "controllers=%v does not change an existing quorum; use 'braid quorum' first" $.Values.controllers) }}
  {{- end }}
  {{- if and $secured (not $.Values.security.enabled) }}
    {{- $_ := set $problems "security" "security.enabled=false would remove TLS and authentication; set it to true" }}
  {{- else if and $running (not $secured) $.Values.security.enabled }}
    {{- $_ := set $problems "security" "security.enabled=true must take effect on all nodes together; scale the StatefulSet to 0 first" }}
  {{- end }}
  {{- $store := get $config "BRAID_REMOTE_STORAGE_URL" }}
  {{- if and $store (ne $store $.Values.objectStorage.url) }}
    {{- $_ := set $problems "objectStorage" (printf "objectStorage.url=%q would abandon the records in %s; keep that URL" $.Values.objectStorage.url $store) }}
  {{- end }}
  {{- range $check, $problem := $problems }}
    {{- if not (has $check $.Values.upgrade.skipChecks) }}
      {{- fail (printf "%s. To proceed, add --set 'upgrade.skipChecks={%s}'" $problem $check) }}
    {{- end }}
  {{- end }}
{{- end }}
