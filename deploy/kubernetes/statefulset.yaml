# Generated from deploy/helm/braid by deploy/helm/manifests.sh.
# All nodes are in one StatefulSet, so that an update restarts only one at a time. Needs Kubernetes 1.28 or later.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: braid
  labels:
    app.kubernetes.io/name: braid
  annotations:
    # While "true", an admission policy pauses rollouts until all other pods are available.
    braid.io/guard: "true"
spec:
  serviceName: braid-nodes
  replicas: 3
  # Pod braid-1 is node 1.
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
  minReadySeconds: 30
  selector:
    matchLabels:
      app.kubernetes.io/name: braid
  template:
    metadata:
      labels:
        app.kubernetes.io/name: braid
      annotations:
        # Restarts the pods when Helm changes their configuration.
        checksum/config: dcaf72420618b399e4e697059afcf6ff64a5ffbe94a0b2f7ad059d831e2324f4
        prometheus.io/port: "9644"
        prometheus.io/scrape: "true"
    spec:
      # Otherwise the braid service injects variables such as BRAID_PORT, which are not valid configuration keys.
      enableServiceLinks: false
      automountServiceAccountToken: false
      # A stop transfers leadership and writes checkpoints, which can take two minutes.
      terminationGracePeriodSeconds: 120
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: braid
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: braid
      initContainers:
        # Does nothing without the ConfigMap braid-restore, which you can therefore remove without restarting the pods.
        - name: restore
          command:
            - bash
            - -c
            - |
              [ -n "$RESTORE_OPTIONS" ] || exit 0
              [[ ,$BRAID_CONTROLLER_QUORUM_VOTERS =~ ,\ *$BRAID_NODE_ID@ ]] || export BRAID_PROCESS_ROLES=broker
              mapfile -t options <<< "$RESTORE_OPTIONS"
              BRAID_JVM_OPTS="-Xmx$BRAID_HEAP $BRAID_JVM_OPTS" exec /opt/braid/bin/braid restore --if-needed --wait "${options[@]}"
          image: braid:latest
          imagePullPolicy: IfNotPresent
          resources:
            limits:
              memory: 3Gi
            requests:
              cpu: "1"
              memory: 3Gi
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
          envFrom:
            - configMapRef:
                name: braid
            # Exists only in a secured cluster, and overrides the ConfigMap above.
            - configMapRef:
                name: braid-secure
                optional: true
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
              value: $(CLIENT_PROTOCOL)://$(POD_NAME).braid-nodes.$(POD_NAMESPACE).svc:9092
            - name: BRAID_ADVERTISED_INTER_BROKER_LISTENER
              value: $(POD_NAME).braid-nodes.$(POD_NAMESPACE).svc:9095
            - name: RESTORE_OPTIONS
              valueFrom:
                configMapKeyRef:
                  name: braid-restore
                  key: options
                  optional: true
      containers:
        - name: braid
          command:
            - bash
            - -c
            - |
              [[ ,$BRAID_CONTROLLER_QUORUM_VOTERS =~ ,\ *$BRAID_NODE_ID@ ]] || export BRAID_PROCESS_ROLES=broker
              exec /opt/braid/bin/braid start
          image: braid:latest
          imagePullPolicy: IfNotPresent
          resources:
            limits:
              memory: 3Gi
            requests:
              cpu: "1"
              memory: 3Gi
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
          envFrom:
            - configMapRef:
                name: braid
            # Exists only in a secured cluster, and overrides the ConfigMap above.
            - configMapRef:
                name: braid-secure
                optional: true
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
              value: $(CLIENT_PROTOCOL)://$(POD_NAME).braid-nodes.$(POD_NAMESPACE).svc:9092
            - name: BRAID_ADVERTISED_INTER_BROKER_LISTENER
              value: $(POD_NAME).braid-nodes.$(POD_NAMESPACE).svc:9095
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
            secretName: braid-secure
            optional: true
            defaultMode: 0440
        - name: tmp
          emptyDir:
            sizeLimit: 256Mi
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          app.kubernetes.io/name: braid
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 50Gi
