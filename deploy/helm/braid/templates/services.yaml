# DNS names for the pods. They are published before the pods are ready, because the nodes must find each other to start.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels:
    {{ include "braid.label" . }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{ include "braid.label" . }}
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
# The bootstrap address for clients (bootstrap.servers={{ .Release.Name }}:9092). Any ready pod returns the addresses of all brokers.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels:
    {{ include "braid.label" . }}
spec:
  type: ClusterIP
  selector:
    {{ include "braid.label" . }}
  ports:
    - name: kafka
      port: 9092
      targetPort: kafka
