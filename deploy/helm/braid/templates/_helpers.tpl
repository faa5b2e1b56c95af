{{/* The label of all objects, and the pods' selector. Kubernetes does not allow it to change. */}}
{{- define "braid.label" -}}
app.kubernetes.io/name: {{ .Release.Name }}
{{- end }}

{{- define "braid.voters" -}}
{{- range $index := until (int .Values.controllers) -}}
{{ if $index }},{{ end }}{{ add1 $index }}@{{ $.Release.Name }}-{{ add1 $index }}.{{ $.Release.Name }}-nodes:9093
{{- end }}
{{- end }}

{{/* Converts a map of node keys to BRAID_<KEY> variables. toJson keeps large numbers out of exponent notation. */}}
{{- define "braid.variables" -}}
{{- $variables := dict }}
{{- range $key, $value := . }}
{{- $name := $key | replace "_" "__" | replace "-" "___" | replace "." "_" | upper }}
{{- $_ := set $variables (print "BRAID_" $name) (kindIs "string" $value | ternary $value (toJson $value)) }}
{{- end }}
{{- toYaml $variables }}
{{- end }}

{{/* Converts a size such as 512m, 1g or 3Gi to MiB. */}}
{{- define "braid.mebibytes" -}}
{{ mul (regexFind "^[0-9]+" .) (regexMatch "[gG]" . | ternary 1024 1) }}
{{- end }}
