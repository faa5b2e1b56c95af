# All nodes are in one StatefulSet, so that an update restarts only one at a time. Needs Kubernetes 1.28 or later.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels:
    {{ include "braid.label" . }}
  annotations:
    # While "true", an admission policy pauses rollouts until all other pods are available.
    braid.io/guard: {{ quote .Values.upgrade.guard }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.replicas }}
  # Pod {{ .Release.Name }}-1 is node 1.
  ordinals:
    start: 1
  # Start the pods in parallel, because no pod is ready until a quorum forms.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
    # Without an explicit partition, a pod that you delete during a rollout returns with its old template.
    rollingUpdate:
      partition: 0
  # Gives clients time to find a restarted pod before the next one stops.
  minReadySeconds: {{ .Values.upgrade.minReadySeconds }}
  selector:
    matchLabels:
      {{ include "braid.label" . }}
  template:
    metadata:
      labels:
        {{ include "braid.label" . }}
      annotations:
        # Restarts the pods when Helm changes their configuration.
        checksum/config: {{ print (include (print .Template.BasePath "/config.yaml") .) (include (print .Template.BasePath "/secure.yaml") .) | sha256sum }}
        {{- $scrape := dict "prometheus.io/scrape" (not .Values.monitoring.podMonitor | toString) "prometheus.io/port" "9644" }}
        {{- mergeOverwrite $scrape .Values.podAnnotations | toYaml | nindent 8 }}
    spec:
      # Otherwise the braid service injects variables such as BRAID_PORT, which are not valid configuration keys.
      enableServiceLinks: false
      automountServiceAccountToken: false
      # A stop transfers leadership and writes checkpoints, which can take two minutes.
      terminationGracePeriodSeconds: 120
      securityContext: {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- range $field := list "serviceAccountName" "priorityClassName" "nodeSelector" "tolerations" }}
      {{- with index $.Values $field }}{{ dict $field . | toYaml | nindent 6 }}{{ end }}
      {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      {{- if .Values.separateMachines }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{ include "braid.label" . }}
      {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: {{ .Values.racks.topologyKey }}
          whenUnsatisfiable: {{ .Values.racks.enabled | ternary "DoNotSchedule" "ScheduleAnyway" }}
          labelSelector:
            matchLabels:
              {{ include "braid.label" . }}
      initContainers:
        # Does nothing without the ConfigMap {{ .Release.Name }}-restore, which you can therefore remove without restarting the pods.
        - name: restore
          command:
            - bash
            - -c
            - |
              [ -n "$RESTORE_OPTIONS" ] || exit 0
              {{- include "braid.prepare" . | nindent 14 }}
              mapfile -t options <<< "$RESTORE_OPTIONS"
              BRAID_JVM_OPTS="-Xmx$BRAID_HEAP $BRAID_JVM_OPTS" exec /opt/braid/bin/braid restore --if-needed --wait "${options[@]}"
          {{- include "braid.container" . | nindent 10 }}
            - name: RESTORE_OPTIONS
              valueFrom:
                configMapKeyRef:
                  name: {{ .Release.Name }}-restore
                  key: options
                  optional: true
      containers:
        - name: braid
          command:
            - bash
            - -c
            - |
              {{- include "braid.prepare" . | nindent 14 }}
              {{- if .Values.racks.enabled }}
              : "${BRAID_BROKER_RACK:?the pod has no label {{ .Values.racks.podLabel }}; use Kubernetes 1.35 or later, or change racks.podLabel}"
              {{- end }}
              exec /opt/braid/bin/braid start
          {{- include "braid.container" . | nindent 10 }}
          ports:
            - name: kafka
              containerPort: 9092
            - name: controller
              containerPort: 9093
            - name: raft
              containerPort: 9094
            - name: inter-broker
              containerPort: 9095
            - name: admin
              containerPort: 9644
            {{- if (.Values.streams).enabled }}
            - name: streams
              containerPort: 9645
            {{- end }}
            {{- if (.Values.mqtt).enabled }}
            - name: mqtt
              containerPort: {{ include "braid.mqttPort" . }}
            {{- end }}
            {{- if .Values.gateway.enabled }}
            - name: gateway
              containerPort: 9096
            {{- end }}
          # A ready node is serving and has rejoined its ISRs. A node waiting for a controller majority is live but not ready.
          readinessProbe:
            httpGet:
              path: /readyz?in-sync
              port: admin
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 2
          livenessProbe:
            httpGet:
              path: /healthz
              port: admin
            initialDelaySeconds: 30
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
      volumes:
        # Keys and certificates. A node reloads them when they change.
        - name: secure
          secret:
            secretName: {{ .Values.security.secretName | default (print .Release.Name "-secure") }}
            optional: {{ not .Values.security.enabled }}
            defaultMode: 0440
        - name: tmp
          emptyDir:
            sizeLimit: 256Mi
        {{- with (.Values.streams).keysSecret }}
        - name: stream-keys
          secret:
            secretName: {{ quote . }}
            defaultMode: 0440
        {{- end }}
        {{- with (.Values.mqtt).deviceCaSecret }}
        - name: device-ca
          secret:
            secretName: {{ quote . }}
        {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          {{ include "braid.label" . }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
