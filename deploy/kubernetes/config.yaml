# Generated from deploy/helm/braid by deploy/helm/manifests.sh.
# Holds keys of docs/reference/configuration.md as BRAID_<KEY>. Changes take effect when the pods restart.
apiVersion: v1
kind: ConfigMap
metadata:
  name: braid
  labels:
    app.kubernetes.io/name: braid
data:
  # The memory limit must cover the heap, the direct memory, the JVM and the page cache; see docs/guides/sizing.md.
  BRAID_HEAP: 1g
  # The security protocol of the client listener, used in the advertised addresses.
  CLIENT_PROTOCOL: PLAINTEXT
  BRAID_CONTROLLER_QUORUM_VOTERS: 1@braid-1.braid-nodes:9093,2@braid-2.braid-nodes:9093,3@braid-3.braid-nodes:9093
  BRAID_DEFAULT_REPLICATION_FACTOR: "3"
  BRAID_MIN_BROKERS_FOR_POOL: "3"
  BRAID_MIN_INSYNC_REPLICAS: "2"
