# Generated from deploy/helm/braid by deploy/helm/manifests.sh.
# DNS names for the pods. They are published before the pods are ready, because the nodes must find each other to start.
apiVersion: v1
kind: Service
metadata:
  name: braid-nodes
  labels:
    app.kubernetes.io/name: braid
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: braid
  ports:
    - name: kafka
      port: 9092
      targetPort: kafka
    - name: controller
      port: 9093
      targetPort: controller
    - name: raft
      port: 9094
      targetPort: raft
    - name: inter-broker
      port: 9095
      targetPort: inter-broker
    - name: admin
      port: 9644
      targetPort: admin
---
# The bootstrap address for clients (bootstrap.servers=braid:9092). Any ready pod returns the addresses of all brokers.
apiVersion: v1
kind: Service
metadata:
  name: braid
  labels:
    app.kubernetes.io/name: braid
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: braid
  ports:
    - name: kafka
      port: 9092
      targetPort: kafka
