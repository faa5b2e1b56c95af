# Allows one voluntary disruption at a time, so writes continue with 3 replicas and min.insync.replicas=2.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels:
    {{ include "braid.label" . }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{ include "braid.label" . }}
