# Generated from deploy/helm/braid by deploy/helm/manifests.sh.
# Allows one voluntary disruption at a time, so writes continue with 3 replicas and min.insync.replicas=2.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: braid
  labels:
    app.kubernetes.io/name: braid
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: braid
