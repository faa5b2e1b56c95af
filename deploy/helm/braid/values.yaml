# See docs/guides/deploy.md. All objects are named after the release.

image:
  repository: braid
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # The names of secrets with registry credentials.
  pullSecrets: []

# The number of pods. Each is a broker, and the first ones are also controllers.
replicas: 3
controllers: 3

# The memory limit must cover the heap, the direct memory and the JVM, which needs 256Mi plus 1/16 of the heap.
# The rest is for the page cache.
heap: 1g
# Defaults to the size of the heap.
directMemory: ""
resources:
  requests:
    cpu: "1"
    memory: 3Gi
  limits:
    memory: 3Gi

# Each pod's volume. Kubernetes does not allow changes to these values after the installation.
persistence:
  size: 50Gi
  storageClass: ""

# Node keys of docs/reference/configuration.md, such as "log.retention.ms: 86400000". Pass secrets in extraEnv instead.
config: {}

# TLS on all connections, SASL and ACLs.
security:
  enabled: false
  # The secret with the node files that "braid secure" generates. Defaults to RELEASE-secure.
  secretName: ""

# Requires an even spread of the pods over zones, and sets broker.rack.
racks:
  enabled: false
  # The label of the machines that defines their zone.
  topologyKey: topology.kubernetes.io/zone
  # The pod's copy of that label. Kubernetes 1.35 and later copy the zone and the region.
  podLabel: topology.kubernetes.io/zone

# Tiered storage and backups.
objectStorage:
  # s3://bucket/prefix, or file:///directory in a shared volume. You cannot remove it later.
  url: ""
  region: ""
  endpoint: ""
  # A secret with the keys access-key and secret-key. Without it, brokers use the role of their service account or machine.
  credentialsSecret: ""

# Fills the empty volumes of a new installation from a restore point. Requires objectStorage.url.
restore:
  # The objectStorage.url of the cluster that created the point.
  from: ""
  # A point or a hold that "braid backup list" shows.
  point: ""
  # An unused id for the new cluster.
  clusterId: ""
  # The id of the source cluster, which avoids listing the entire store.
  sourceCluster: ""
  # A file in extraVolumeMounts with the remote.storage.s3 keys of the source, if they differ from those of objectStorage.
  sourceConfig: ""
  # Continues without corrupt or missing objects.
  partial: false

# One address for clients outside Kubernetes. Every pod forwards their requests to the leaders.
gateway:
  enabled: false
  # The address to which clients connect. With the type NodePort, the port is also the node port.
  host: ""
  port: 9096
  type: LoadBalancer
  annotations: {}
  loadBalancerSourceRanges: []
  # Permits a gateway without security.enabled. Anyone who can reach it has full access.
  allowPlaintext: false

# The HTTP listener for browsers and services, behind the Service RELEASE-streams. It uses TLS with security.enabled.
streams:
  enabled: false
  port: 9645
  type: ClusterIP
  annotations: {}
  allowedOrigins: []
  # A Secret whose entry `keys` is the file from `braid tokens add-key`. The MQTT listener accepts the same tokens.
  # A device's token needs `keyPrefix` or `keys`, or it covers all devices.
  keysSecret: ""

# The listener for devices, behind the Service RELEASE-mqtt. It uses TLS with security.enabled.
mqtt:
  enabled: false
  # The default is 1883, or 8883 with TLS.
  port: 0
  type: ClusterIP
  annotations: {}
  # A Secret whose entry `ca.crt` is the CA of the devices' certificates. Requires security.enabled.
  deviceCaSecret: ""

monitoring:
  # A PodMonitor and a PrometheusRule for the Prometheus Operator.
  podMonitor: false
  alerts: false
  # The labels by which your Prometheus selects both.
  labels: {}
  # Additional fields of the PodMonitor's endpoint. With security.enabled, scheme, tlsConfig and basicAuth use the cluster's secret by default.
  endpoint:
    interval: 10s
  # A ConfigMap for Grafana's dashboard sidecar, and the uid of the data source that the dashboards query.
  dashboards: false
  datasource: prometheus

upgrade:
  # Gives clients time to find a restarted pod before the next one stops.
  minReadySeconds: 30
  # Pauses rollouts while another pod is unavailable. Needs Kubernetes 1.30, and permission to create a ValidatingAdmissionPolicy.
  guard: true
  # The safety checks to skip in this upgrade: ready, replicas, controllers, security, objectStorage, restore, memory.
  skipChecks: []

# Requires a separate machine for each pod. Disable it only for development.
separateMachines: true
nodeSelector: {}
tolerations: []
priorityClassName: ""
serviceAccountName: ""
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
