# Three nodes, each a controller and a broker. Build the image first, then start:
#   deploy/docker/build.sh
#   docker compose up -d
# Bootstrap servers from the host: 127.0.0.1:19092,127.0.0.1:29092,127.0.0.1:39092; from the container network:
# braid-1:9092,braid-2:9092,braid-3:9092. Metrics and probes: 127.0.0.1:19644, 29644, 39644.
# Live streams for browsers and services: 127.0.0.1:19645, 29645, 39645.
# With MQTT for devices, at 127.0.0.1:11883, 21883, 31883:
#   BRAID_MQTT_LISTENER=0.0.0.0:1883 docker compose up -d
# With Prometheus (127.0.0.1:9090) and Grafana (127.0.0.1:3000):
#   docker compose --profile monitoring up -d
# With both, and a simulated fleet of a million devices; the console is at http://127.0.0.1:19644:
#   docker compose --profile fleet up -d
# With Apache Kafka, and an application that moves from it to Braid:
#   docker compose --profile migration run --rm migration
# With SeaweedFS as the object store, for tiered storage and backups:
#   docker compose --env-file deploy/s3/compose.env --profile s3 up -d
# See docs/guides/deploy.md for details.

x-node: &node
  image: ${BRAID_IMAGE:-braid:latest}
  build:
    context: .
  restart: unless-stopped
  stop_grace_period: 120s
  # Covers the heap, as much direct memory, and 280 MiB for the JVM. The page cache gets what those leave unused.
  mem_limit: ${NODE_MEMORY:-1100m}
  security_opt: ["no-new-privileges:true"]
  cap_drop: [ALL]

x-environment: &environment
  BRAID_HEAP: ${BRAID_HEAP:-384m}
  BRAID_CONTROLLER_QUORUM_VOTERS: 1@braid-1:9093,2@braid-2:9093,3@braid-3:9093
  # A fallback, so that it cannot replace the secured listeners of a mounted file.
  BRAID_FALLBACK_LISTENERS: PLAINTEXT://0.0.0.0:9092,HOST://0.0.0.0:9192
  BRAID_DEFAULT_REPLICATION_FACTOR: "3"
  BRAID_MIN_INSYNC_REPLICAS: "2"
  BRAID_MIN_BROKERS_FOR_POOL: "3"
  BRAID_FALLBACK_STREAM_LISTENER: 0.0.0.0:9645
  # Passed through if they are set.
  BRAID_STREAM_ALLOWED_ORIGINS:
  BRAID_MQTT_LISTENER:
  BRAID_MQTT_ROUTES:
  BRAID_MIRROR_SECRET_KEY:
  BRAID_REMOTE_STORAGE_URL:
  BRAID_REMOTE_STORAGE_S3_ENDPOINT:
  BRAID_REMOTE_STORAGE_S3_REGION:
  BRAID_REMOTE_STORAGE_S3_ACCESS_KEY:
  BRAID_REMOTE_STORAGE_S3_SECRET_KEY:

services:
  braid-1:
    <<: *node
    hostname: braid-1
    ports: ["127.0.0.1:19092:9192", "127.0.0.1:19644:9644", "127.0.0.1:19645:9645", "127.0.0.1:11883:1883"]
    volumes: ["braid-1:/var/lib/braid"]
    environment:
      <<: *environment
      BRAID_NODE_ID: "1"
      BRAID_ADVERTISED_LISTENERS: PLAINTEXT://braid-1:9092,HOST://127.0.0.1:19092
      BRAID_ADVERTISED_INTER_BROKER_LISTENER: braid-1:9095

  braid-2:
    <<: *node
    hostname: braid-2
    ports: ["127.0.0.1:29092:9192", "127.0.0.1:29644:9644", "127.0.0.1:29645:9645", "127.0.0.1:21883:1883"]
    volumes: ["braid-2:/var/lib/braid"]
    environment:
      <<: *environment
      BRAID_NODE_ID: "2"
      BRAID_ADVERTISED_LISTENERS: PLAINTEXT://braid-2:9092,HOST://127.0.0.1:29092
      BRAID_ADVERTISED_INTER_BROKER_LISTENER: braid-2:9095

  braid-3:
    <<: *node
    hostname: braid-3
    ports: ["127.0.0.1:39092:9192", "127.0.0.1:39644:9644", "127.0.0.1:39645:9645", "127.0.0.1:31883:1883"]
    volumes: ["braid-3:/var/lib/braid"]
    environment:
      <<: *environment
      BRAID_NODE_ID: "3"
      BRAID_ADVERTISED_LISTENERS: PLAINTEXT://braid-3:9092,HOST://127.0.0.1:39092
      BRAID_ADVERTISED_INTER_BROKER_LISTENER: braid-3:9095

  # Writes to one partition per device, with three replicas, and reads every record with a consumer group. Keeps records for a
  # minute, and deletes its topics when it finishes.
  fleet:
    profiles: [fleet]
    image: ${BRAID_IMAGE:-braid:latest}
    depends_on:
      braid-1: {condition: service_healthy}
      braid-2: {condition: service_healthy}
      braid-3: {condition: service_healthy}
    command:
      - perf
      - fleet
      - retention
      - --bootstrap=braid-1:9092,braid-2:9092,braid-3:9092
      - --sizes=${FLEET_DEVICES:-1000000}
      - --topics=100
      - --replicas=3
      - --rate=${FLEET_RATE:-5000}
      - --seconds=${FLEET_SECONDS:-3600}
      - --warm-up=0
      - --read-group=fleet
    environment:
      BRAID_HEAP: 256m
    healthcheck:
      disable: true
    mem_limit: 640m
    security_opt: ["no-new-privileges:true"]
    cap_drop: [ALL]

  kafka:
    profiles: [migration]
    image: ${KAFKA_IMAGE:-apache/kafka:4.3.1}
    hostname: kafka
    mem_limit: 768m
    environment:
      KAFKA_HEAP_OPTS: -Xmx384m
      KAFKA_NODE_ID: "1"
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: "1"

  migration:
    profiles: [migration]
    image: ${BRAID_IMAGE:-braid:latest}
    depends_on:
      kafka: {condition: service_started}
      braid-1: {condition: service_healthy}
      braid-2: {condition: service_healthy}
      braid-3: {condition: service_healthy}
    command: [bash, /opt/migration/demo.sh]
    volumes: ["./deploy/migration:/opt/migration:ro"]
    environment:
      SOURCE: kafka:9092
      TARGET: braid-1:9092,braid-2:9092,braid-3:9092
      LIVE_SECONDS: ${LIVE_SECONDS:-60}
    healthcheck:
      disable: true
    mem_limit: 768m
    security_opt: ["no-new-privileges:true"]
    cap_drop: [ALL]

  s3:
    profiles: [s3]
    image: chrislusf/seaweedfs:4.18
    restart: unless-stopped
    mem_limit: 1g
    entrypoint: [sh, -c]
    command:
      - |
        until echo s3.bucket.list | weed shell -master=127.0.0.1:9333 | grep -qw braid; do
          echo s3.bucket.create -name braid | weed shell -master=127.0.0.1:9333
          sleep 1
        done &
        exec weed server -dir=/data -ip=127.0.0.1 -ip.bind=127.0.0.1 -s3 -s3.ip.bind=0.0.0.0 -s3.port.iceberg=0 \
          -master.telemetry=false -master.volumeSizeLimitMB=1024 -volume.max=100
    environment:
      AWS_ACCESS_KEY_ID: braid
      AWS_SECRET_ACCESS_KEY: braid-secret
    volumes: ["s3:/data"]

  prometheus:
    profiles: [monitoring, fleet]
    image: prom/prometheus:v2.55.1
    restart: unless-stopped
    mem_limit: 512m
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./deploy/prometheus:/etc/prometheus:ro
      - prometheus:/prometheus

  grafana:
    profiles: [monitoring, fleet]
    image: grafana/grafana:11.6.0
    restart: unless-stopped
    mem_limit: 512m
    ports: ["127.0.0.1:3000:3000"]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/braid/dashboards/cluster.json
    volumes:
      - ./deploy/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./deploy/grafana/dashboards:/etc/braid/dashboards:ro
      - grafana:/var/lib/grafana

volumes:
  braid-1:
  braid-2:
  braid-3:
  prometheus:
  grafana:
  s3:
