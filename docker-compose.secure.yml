# Adds TLS on all connections and client authentication to the nodes of docker-compose.yml:
#   bin/braid secure --installed /etc/braid braid-1 braid-2 braid-3
#   sudo chown -R 10001 braid-secure/braid-?      (the user in the containers)
#   sudo chown 65534 braid-secure/metrics.password      (the user of Prometheus)
#   docker compose -f docker-compose.yml -f docker-compose.secure.yml up -d
#   bin/braid topics list --bootstrap 127.0.0.1:19092 --command-config braid-secure/client.properties
# The console is at https://127.0.0.1:19644; sign in as admin with the password from that file.
# Intended for new clusters. If the nodes already run without TLS, stop all of them first.

x-secure: &secure
  BRAID_LISTENERS: SASL_SSL://0.0.0.0:9092,HOST://0.0.0.0:9192
  BRAID_LISTENER_SECURITY_PROTOCOL_MAP: HOST:SASL_SSL,ADMIN:SSL,STREAM:SSL,MQTT:SSL
  BRAID_SASL_ENABLED_MECHANISMS: SCRAM-SHA-512,SCRAM-SHA-256,PLAIN
  BRAID_SASL_INITIAL_USERS_FILE: /etc/braid/users.properties
  BRAID_AUTHORIZER_CLASS_NAME: org.apache.kafka.metadata.authorizer.StandardAuthorizer
  BRAID_SUPER_USERS: User:admin
  BRAID_METRICS_PASSWORD_FILE: /etc/braid/metrics.password
  BRAID_MIRROR_SECRET_KEY_FILE: /etc/braid/mirror.key
  BRAID_SSL_KEYSTORE_TYPE: PEM
  BRAID_SSL_KEYSTORE_LOCATION: /etc/braid/clients.pem
  BRAID_CLUSTER_TLS_KEY_FILE: /etc/braid/node.key
  BRAID_CLUSTER_TLS_CERTIFICATE_FILE: /etc/braid/node.pem
  BRAID_CLUSTER_TLS_AUTHORITY_FILE: /etc/braid/cluster-authority.pem
  BRAID_RAFT_TLS_KEY_FILE: /etc/braid/node.key
  BRAID_RAFT_TLS_CERTIFICATE_FILE: /etc/braid/node.pem
  BRAID_RAFT_TLS_AUTHORITY_FILE: /etc/braid/cluster-authority.pem

services:
  braid-1:
    volumes: ["./braid-secure/braid-1:/etc/braid:ro"]
    environment:
      <<: *secure
      BRAID_ADVERTISED_LISTENERS: SASL_SSL://braid-1:9092,HOST://127.0.0.1:19092

  braid-2:
    volumes: ["./braid-secure/braid-2:/etc/braid:ro"]
    environment:
      <<: *secure
      BRAID_ADVERTISED_LISTENERS: SASL_SSL://braid-2:9092,HOST://127.0.0.1:29092

  braid-3:
    volumes: ["./braid-secure/braid-3:/etc/braid:ro"]
    environment:
      <<: *secure
      BRAID_ADVERTISED_LISTENERS: SASL_SSL://braid-3:9092,HOST://127.0.0.1:39092

  prometheus:
    command: [--config.file=/etc/prometheus/secure.yml, --storage.tsdb.path=/prometheus]
    volumes:
      - ./braid-secure/authority.pem:/etc/braid/authority.pem:ro
      - ./braid-secure/metrics.password:/etc/braid/metrics.password:ro
