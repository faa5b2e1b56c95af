apiVersion: v2
name: braid
description: A Kafka-compatible broker for millions of topics and partitions
version: 0.6.0
appVersion: 0.6.0
# For spec.ordinals and the label apps.kubernetes.io/pod-index.
kubeVersion: ">=1.28.0-0"
