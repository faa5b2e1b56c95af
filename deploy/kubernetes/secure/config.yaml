# Generated from deploy/helm/braid by deploy/helm/manifests.sh.
# Enables TLS on all connections and client authentication for a new cluster. First create the secret: see docs/guides/deploy.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: braid-secure
  labels:
    app.kubernetes.io/name: braid
data:
  CLIENT_PROTOCOL: SASL_SSL
  BRAID_AUTHORIZER_CLASS_NAME: org.apache.kafka.metadata.authorizer.StandardAuthorizer
  BRAID_CLUSTER_TLS_AUTHORITY_FILE: /etc/braid/cluster-authority.pem
  BRAID_CLUSTER_TLS_CERTIFICATE_FILE: /etc/braid/node.pem
  BRAID_CLUSTER_TLS_KEY_FILE: /etc/braid/node.key
  BRAID_LISTENER_SECURITY_PROTOCOL_MAP: ADMIN:SSL
  BRAID_LISTENERS: SASL_SSL://0.0.0.0:9092
  BRAID_MIRROR_SECRET_KEY_FILE: /etc/braid/mirror.key
  BRAID_RAFT_TLS_AUTHORITY_FILE: /etc/braid/cluster-authority.pem
  BRAID_RAFT_TLS_CERTIFICATE_FILE: /etc/braid/node.pem
  BRAID_RAFT_TLS_KEY_FILE: /etc/braid/node.key
  BRAID_SASL_ENABLED_MECHANISMS: SCRAM-SHA-512,SCRAM-SHA-256,PLAIN
  BRAID_SASL_INITIAL_USERS_FILE: /etc/braid/users.properties
  BRAID_SSL_KEYSTORE_LOCATION: /etc/braid/clients.pem
  BRAID_SSL_KEYSTORE_TYPE: PEM
  BRAID_SUPER_USERS: User:admin
