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

{{/* Converts a size of the JVM, such as 512m or 1g, to MiB. */}}
{{- define "braid.mebibytes" -}}
{{ mul (regexFind "^[0-9]+" .) (hasSuffix "g" . | ternary 1024 1) }}
{{- end }}

{{/* Converts a quantity of Kubernetes, such as 1.5Gi, 3G or 2e9, to MiB. */}}
{{- define "braid.quantityMebibytes" -}}
{{- $units := dict "" 1 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- $unit := regexFind "[A-Za-z]*$" . }}
{{- divf (mulf (trimSuffix $unit .) (get $units $unit | default 1e15)) 1048576 | floor | int64 }}
{{- end }}

{{- define "braid.restoreOptions" -}}
{{- with .Values.restore }}
{{- $brokers := untilStep 1 (add1 $.Values.replicas | int) 1 | join "," }}
{{- $options := list (print "--from=" .from) (print "--point=" .point) (print "--cluster-id=" .clusterId) (print "--brokers=" $brokers) }}
{{- with .sourceCluster }}{{ $options = append $options (print "--source-cluster=" .) }}{{ end }}
{{- with .sourceConfig }}{{ $options = append $options (print "--source-config=" .) }}{{ end }}
{{- if .partial }}{{ $options = append $options "--partial" }}{{ end }}
{{- join "\n" $options }}
{{- end }}
{{- end }}

{{- define "braid.mqttPort" -}}
{{ .Values.security.enabled | ternary 8883 1883 }}
{{- end }}
