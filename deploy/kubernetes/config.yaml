# Every key of docs/reference/configuration.md can stand here as BRAID_<KEY>. A change takes effect when the pods are restarted.
apiVersion: v1
kind: ConfigMap
metadata:
  name: braid
  labels:
    app.kubernetes.io/name: braid
data:
  # Half of the memory limit or less: the rest is for buffers, and the page cache of what is written.
  BRAID_HEAP: 1g
  # What the listener for clients speaks; it is in their addresses.
  CLIENT_PROTOCOL: PLAINTEXT
  # Write here who is a controller, in every pod the same; docs/guides/deploy.md tells how to grow.
  BRAID_CONTROLLER_QUORUM_VOTERS: 1@braid-1.braid-nodes:9093,2@braid-2.braid-nodes:9093,3@braid-3.braid-nodes:9093
  BRAID_DEFAULT_REPLICATION_FACTOR: "3"
  BRAID_MIN_INSYNC_REPLICAS: "2"
  BRAID_MIN_BROKERS_FOR_POOL: "3"
