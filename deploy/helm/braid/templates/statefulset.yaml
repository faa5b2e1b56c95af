# All nodes are in one StatefulSet, so that an update restarts only one at a time. Needs Kubernetes 1.28 or later.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels:
    {{ include "braid.label" . }}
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
      terminationGracePeriodSeconds: 60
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
      containers:
        - name: braid
          image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          # Pods that are not voters run only a broker.
          command:
            - bash
            - -c
            - |
              [[ ,$BRAID_CONTROLLER_QUORUM_VOTERS =~ ,\ *$BRAID_NODE_ID@ ]] || export BRAID_PROCESS_ROLES=broker
              {{- if .Values.racks.enabled }}
              : "${BRAID_BROKER_RACK:?the pod has no label {{ .Values.racks.podLabel }}; use Kubernetes 1.35 or later, or change racks.podLabel}"
              {{- end }}
              exec /opt/braid/bin/braid start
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
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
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
          resources: {{- toYaml .Values.resources | nindent 12 }}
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
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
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
