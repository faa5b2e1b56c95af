# Enables TLS on all connections and client authentication for a new cluster. The pods share a certificate that lists all their names:
#   bin/braid secure --installed /etc/braid braid --name=braid-{1,2,3}.braid-nodes{,.default.svc}
#   kubectl create secret generic braid-secure --from-file=braid-secure/braid
#   kubectl apply -f deploy/kubernetes/secure -f deploy/kubernetes
# Replace "default" with your namespace. braid-secure/client.properties has the administrator's credentials for braid:9092 and
# for the console: run kubectl port-forward braid-1 9644, then open https://localhost:9644
apiVersion: v1
kind: ConfigMap
metadata:
  name: braid-secure
  labels:
    app.kubernetes.io/name: braid
data:
  CLIENT_PROTOCOL: SASL_SSL
  BRAID_LISTENERS: SASL_SSL://0.0.0.0:9092
  BRAID_LISTENER_SECURITY_PROTOCOL_MAP: ADMIN:SSL
  BRAID_SASL_ENABLED_MECHANISMS: SCRAM-SHA-512,SCRAM-SHA-256,PLAIN
  BRAID_SASL_INITIAL_USERS_FILE: /etc/braid/users.properties
  BRAID_AUTHORIZER_CLASS_NAME: org.apache.kafka.metadata.authorizer.StandardAuthorizer
  BRAID_SUPER_USERS: User:admin
  BRAID_SSL_KEYSTORE_TYPE: PEM
  BRAID_SSL_KEYSTORE_LOCATION: /etc/braid/clients.pem
  BRAID_CLUSTER_TLS_KEY_FILE: /etc/braid/node.key
  BRAID_CLUSTER_TLS_CERTIFICATE_FILE: /etc/braid/node.pem
  BRAID_CLUSTER_TLS_AUTHORITY_FILE: /etc/braid/cluster-authority.pem
  BRAID_RAFT_TLS_KEY_FILE: /etc/braid/node.key
  BRAID_RAFT_TLS_CERTIFICATE_FILE: /etc/braid/node.pem
  BRAID_RAFT_TLS_AUTHORITY_FILE: /etc/braid/cluster-authority.pem
