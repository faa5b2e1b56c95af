{{/* The fields that the node's container shares with the one that restores its volume. Further variables may follow. */}}
{{- define "braid.container" -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
resources: {{- toYaml .Values.resources | nindent 2 }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
volumeMounts:
  - name: data
    mountPath: /var/lib/braid
  - name: secure
    mountPath: /etc/braid
    readOnly: true
  # Native libraries of the compression codecs are unpacked here.
  - name: tmp
    mountPath: /tmp
  {{- if (.Values.streams).keysSecret }}
  - name: stream-keys
    mountPath: /etc/braid-streams
    readOnly: true
  {{- end }}
  {{- if (.Values.mqtt).deviceCaSecret }}
  - name: device-ca
    mountPath: /etc/braid-mqtt
    readOnly: true
  {{- end }}
  {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 2 }}{{ end }}
envFrom:
  - configMapRef:
      name: {{ .Release.Name }}
  # Exists only in a secured cluster, and overrides the ConfigMap above.
  - configMapRef:
      name: {{ .Release.Name }}-secure
      optional: {{ not .Values.security.enabled }}
env:
  - name: BRAID_NODE_ID
    valueFrom:
      fieldRef:
        fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
  - name: POD_NAME
    valueFrom:
      fieldRef:
        fieldPath: metadata.name
  - name: POD_NAMESPACE
    valueFrom:
      fieldRef:
        fieldPath: metadata.namespace
  - name: BRAID_ADVERTISED_LISTENERS
    value: $(CLIENT_PROTOCOL)://$(POD_NAME).{{ .Release.Name }}-nodes.$(POD_NAMESPACE).svc:9092
      {{- with .Values.gateway }}{{ if .enabled }},GATEWAY://{{ .host }}:{{ .port }}{{ end }}{{ end }}
  - name: BRAID_ADVERTISED_INTER_BROKER_LISTENER
    value: $(POD_NAME).{{ .Release.Name }}-nodes.$(POD_NAMESPACE).svc:9095
  {{- if .Values.racks.enabled }}
  - name: BRAID_BROKER_RACK
    valueFrom:
      fieldRef:
        fieldPath: metadata.labels['{{ .Values.racks.podLabel }}']
  {{- end }}
  {{- with $secret := .Values.objectStorage.credentialsSecret }}
  {{- range list "access" "secret" }}
  - name: BRAID_REMOTE_STORAGE_S3_{{ upper . }}_KEY
    valueFrom:
      secretKeyRef:
        name: {{ quote $secret }}
        key: {{ . }}-key
  {{- end }}
  {{- end }}
  {{- with .Values.extraEnv }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{/* The start of both containers' scripts. Pods that are not voters run only a broker. */}}
{{- define "braid.prepare" -}}
[[ ,$BRAID_CONTROLLER_QUORUM_VOTERS =~ ,\ *$BRAID_NODE_ID@ ]] || export BRAID_PROCESS_ROLES=broker
{{- with .Values.directMemory }}
export BRAID_JVM_OPTS="-XX:MaxDirectMemorySize={{ . }} $BRAID_JVM_OPTS"
{{- end }}
{{- end }}
