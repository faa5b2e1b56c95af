# A small cluster with every feature that needs no operator.
replicas: 4
heap: 256m
resources:
  requests: {cpu: 100m, memory: 784Mi}
  limits: {memory: 784Mi}
config:
  shards.per.pool: 4
  log.retention.ms: 864000000
  auto.create.topics.enable: false
  super.users: User:admin;User:operator
security:
  enabled: true
racks:
  enabled: true
objectStorage:
  url: s3://braid/archive
  region: us-east-1
  endpoint: http://s3:8333
  credentialsSecret: s3
gateway:
  enabled: true
  host: gateway.test
monitoring:
  dashboards: true
upgrade:
  minReadySeconds: 1
extraEnv:
  - {name: BRAID_JVM_OPTS, value: "-XX:TieredStopAtLevel=1"}
  - {name: AWS_EC2_METADATA_DISABLED, value: "true"}
