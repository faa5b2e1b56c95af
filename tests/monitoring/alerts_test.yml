# Tests the alert rules in deploy/prometheus on synthetic series. tests/monitoring/run.sh runs them with promtool.
rule_files:
  - ../../deploy/prometheus/alerts.yml
evaluation_interval: 10s

tests:
  - name: a healthy cluster fires no alerts
    interval: 10s
    input_series:
      - {series: 'up{job="braid", instance="a"}', values: '1x180'}
      - {series: 'braid_cluster_shards_offline{job="braid", instance="a"}', values: '0x180'}
      - {series: 'braid_cluster_shards_underreplicated{job="braid", instance="a"}', values: '0x180'}
      - {series: 'braid_cluster_brokers_fenced{job="braid", instance="a"}', values: '0x180'}
      - {series: 'braid_quorum_leader{job="braid", instance="a"}', values: '0x180'}
      - {series: 'braid_metadata_version{job="braid", instance="a"}', values: '1000+1x180'}
      - {series: 'braid_metadata_version{job="braid", instance="b"}', values: '990+1x180'}
      - {series: 'braid_groups_lag{job="braid", instance="a", group="g", topic="t"}', values: '500000-10x180'}
      - {series: 'braid_log_directories_readonly{job="braid", instance="a"}', values: '0x180'}
      - {series: 'braid_log_disk_free_bytes{job="braid", instance="a", directory="/d"}', values: '500x180'}
      - {series: 'braid_log_disk_size_bytes{job="braid", instance="a", directory="/d"}', values: '1000x180'}
      - {series: 'braid_log_damages_total{job="braid", instance="a"}', values: '0x180'}
    alert_rule_test:
      - {eval_time: 20m, alertname: BraidNodeDown, exp_alerts: []}
      - {eval_time: 20m, alertname: BraidShardsOffline, exp_alerts: []}
      - {eval_time: 20m, alertname: BraidShardsUnderReplicated, exp_alerts: []}
      - {eval_time: 20m, alertname: BraidNoControllerLeader, exp_alerts: []}
      - {eval_time: 20m, alertname: BraidBrokerFenced, exp_alerts: []}
      - {eval_time: 20m, alertname: BraidMetadataBehind, exp_alerts: []}
      - {eval_time: 20m, alertname: BraidGroupLagGrows, exp_alerts: []}
      - {eval_time: 20m, alertname: BraidLogDirectoryReadOnly, exp_alerts: []}
      - {eval_time: 20m, alertname: BraidDiskLow, exp_alerts: []}
      - {eval_time: 20m, alertname: BraidDiskFillsUp, exp_alerts: []}
      - {eval_time: 20m, alertname: BraidLogDamaged, exp_alerts: []}

  - name: a node restart fires no alerts
    interval: 10s
    input_series:
      - {series: 'up{job="braid", instance="a"}', values: '1x60 0x3 1x60'}
      - {series: 'braid_cluster_shards_offline{job="braid", instance="b"}', values: '0x60 3x1 0x62'}
      - {series: 'braid_cluster_shards_underreplicated{job="braid", instance="b"}', values: '0x60 40x15 0x60'}
    alert_rule_test:
      - {eval_time: 11m, alertname: BraidNodeDown, exp_alerts: []}
      - {eval_time: 11m, alertname: BraidShardsOffline, exp_alerts: []}
      - {eval_time: 11m, alertname: BraidShardsUnderReplicated, exp_alerts: []}

  - name: unreachable nodes, offline shards and a leaderless quorum fire alerts
    interval: 10s
    input_series:
      - {series: 'up{job="braid", instance="a"}', values: '1x30 0x60'}
      - {series: 'braid_cluster_shards_offline{job="braid", instance="b"}', values: '0x30 7x60'}
      - {series: 'braid_cluster_shards_underreplicated{job="braid", instance="b"}', values: '0x30 40x60'}
      - {series: 'braid_quorum_leader{job="braid", instance="b"}', values: '2x30 -1x60'}
      - {series: 'braid_quorum_leader{job="braid", instance="c"}', values: '2x30 -1x60'}
    alert_rule_test:
      - eval_time: 8m
        alertname: BraidNodeDown
        exp_alerts:
          - exp_labels: {severity: critical, job: braid, instance: a}
            exp_annotations: {summary: a is unreachable., runbook: docs/guides/troubleshoot.md#braidnodedown}
      - eval_time: 8m
        alertname: BraidShardsOffline
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: '7 shards have no leader, so their partitions are unavailable for reads and writes.', runbook: docs/guides/troubleshoot.md#braidshardsoffline}
      - eval_time: 8m
        alertname: BraidNoControllerLeader
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: 'There is no active controller. Produce and fetch continue, but metadata changes and leader elections are blocked.', runbook: docs/guides/troubleshoot.md#braidnocontrollerleader}
      - {eval_time: 9m, alertname: BraidShardsUnderReplicated, exp_alerts: []}
      - eval_time: 12m
        alertname: BraidShardsUnderReplicated
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: 40 shards are under-replicated., runbook: docs/guides/troubleshoot.md#braidshardsunderreplicated}

  - name: growing lag and a filling disk fire alerts
    interval: 1m
    input_series:
      - {series: 'braid_groups_lag{job="braid", instance="a", group="g", topic="t"}', values: '20000+100x60'}
      - {series: 'braid_log_disk_free_bytes{job="braid", instance="a", directory="/d"}', values: '390-1x200'}
      - {series: 'braid_log_disk_size_bytes{job="braid", instance="a", directory="/d"}', values: '1000x200'}
    alert_rule_test:
      - eval_time: 40m
        alertname: BraidGroupLagGrows
        exp_alerts:
          - exp_labels: {severity: warning, group: g, topic: t}
            exp_annotations: {summary: 'Group g has a growing lag of 24000 records on topic t.', runbook: docs/guides/troubleshoot.md#braidgrouplaggrows}
      - {eval_time: 1h, alertname: BraidDiskFillsUp, exp_alerts: []}
      - eval_time: 3h
        alertname: BraidDiskFillsUp
        exp_alerts:
          - exp_labels: {severity: warning, job: braid, instance: a, directory: /d}
            exp_annotations: {summary: /d on a will be full within four hours at the rate of the last hour., runbook: docs/guides/troubleshoot.md#braiddiskfillsup}

  - name: a full state cache fires no alert, but a lasting backlog of flushes does
    interval: 1m
    input_series:
      - {series: 'braid_state_budget_bytes{job="braid", instance="a"}', values: '1000x30'}
      - {series: 'braid_state_used_bytes{job="braid", instance="a"}', values: '1000x30'}
      - {series: 'braid_state_unflushed_bytes{job="braid", instance="a"}', values: '250x15 700x15'}
    alert_rule_test:
      - {eval_time: 15m, alertname: BraidStateFlushBehind, exp_alerts: []}
      - eval_time: 25m
        alertname: BraidStateFlushBehind
        exp_alerts:
          - exp_labels: {severity: warning, job: braid, instance: a}
            exp_annotations: {summary: 'Unflushed changes on a use 70% of the state budget; writes wait at 75%.', runbook: docs/guides/troubleshoot.md#braidstateflushbehind}

  - name: a growing backlog and blocked dead letters fire alerts, but delayed records and dead letters in flight do not
    interval: 1m
    input_series:
      - {series: 'braid_queue_backlog{instance="a", group="slow"}', values: '20000+100x30'}
      - {series: 'braid_queue_delayed{instance="a", group="slow"}', values: '0x30'}
      - {series: 'braid_queue_dead_letters_pending{instance="a", group="slow"}', values: '3x30'}
      - {series: 'braid_queue_problems{instance="a", group="slow"}', values: '1x30'}
      - {series: 'braid_queue_backlog{instance="a", group="reminders"}', values: '20000+100x30'}
      - {series: 'braid_queue_delayed{instance="a", group="reminders"}', values: '20000+100x30'}
      - {series: 'braid_queue_dead_letters_pending{instance="a", group="reminders"}', values: '3x30'}
      - {series: 'braid_queue_problems{instance="a", group="reminders"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 10m, alertname: BraidQueueBacklogGrows, exp_alerts: []}
      - eval_time: 20m
        alertname: BraidQueueBacklogGrows
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, group: slow}
            exp_annotations: {summary: The backlog of share group slow on a has grown to 22000 records., runbook: docs/guides/troubleshoot.md#braidqueuebackloggrows}
      - eval_time: 10m
        alertname: BraidDeadLettersBlocked
        exp_alerts:
          - exp_labels: {severity: warning, group: slow}
            exp_annotations: {summary: Share group slow cannot write 3 records to its dead-letter topic., runbook: docs/guides/troubleshoot.md#braiddeadlettersblocked}

  - name: a queue's problem fires an alert
    interval: 1m
    input_series:
      - {series: 'braid_queue_problems{job="braid", instance="a", group="late"}', values: '1+0x5'}
      - {series: 'braid_queue_problems{job="braid", instance="a", group="fine"}', values: '0+0x5'}
    alert_rule_test:
      - eval_time: 3m
        alertname: BraidQueueProblem
        exp_alerts:
          - exp_labels: {severity: warning, group: late}
            exp_annotations: {summary: 'Share group late has lost, may lose or cannot deliver records.', runbook: docs/guides/troubleshoot.md#braidqueueproblem}

  - name: a lagging link and stopped partitions fire alerts, but a paused link does not
    interval: 1m
    input_series:
      - {series: 'braid_mirror_lag_seconds{job="braid", instance="a", link="east"}', values: '0+60x20'}
      - {series: 'braid_mirror_lag_seconds{job="braid", instance="a", link="idle"}', values: '0+60x20'}
      - {series: 'braid_mirror_paused{job="braid", instance="a", link="east"}', values: '0x20'}
      - {series: 'braid_mirror_paused{job="braid", instance="a", link="idle"}', values: '1x20'}
      - {series: 'braid_mirror_stopped_partitions{job="braid", instance="a", link="east"}', values: '0x9 1x10'}
      - {series: 'braid_mirror_stopped_partitions{job="braid", instance="b", link="east"}', values: '0x9 2x10'}
    alert_rule_test:
      - {eval_time: 9m, alertname: BraidMirrorLags, exp_alerts: []}
      - {eval_time: 9m, alertname: BraidMirrorStopped, exp_alerts: []}
      - eval_time: 15m
        alertname: BraidMirrorLags
        exp_alerts:
          - exp_labels: {severity: warning, link: east}
            exp_annotations: {summary: Mirror link east is 900 seconds behind its source., runbook: docs/guides/troubleshoot.md#braidmirrorlags}
      - eval_time: 15m
        alertname: BraidMirrorStopped
        exp_alerts:
          - exp_labels: {severity: critical, link: east}
            exp_annotations: {summary: Mirror link east has stopped copying 3 partitions., runbook: docs/guides/troubleshoot.md#braidmirrorstopped}

  - name: a fenced store and lasting damage fire alerts, but a prompt repair does not
    interval: 1m
    input_series:
      - {series: 'braid_archive_fenced{instance="a"}', values: '1x10'}
      - {series: 'braid_archive_fenced{instance="b"}', values: '0x10'}
      - {series: 'braid_archive_damaged_objects{instance="a"}', values: '2x10'}
      - {series: 'braid_archive_damaged_objects{instance="b"}', values: '0x5 1 1 0x2'}
      - {series: 'braid_archive_stranded_objects{instance="a"}', values: '1x10'}
      - {series: 'braid_archive_stranded_objects{instance="b"}', values: '0x10'}
    alert_rule_test:
      - eval_time: 7m
        alertname: BraidObjectStoreFenced
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: a has stopped changing the object store., runbook: docs/guides/troubleshoot.md#braidobjectstorefenced}
      - eval_time: 7m
        alertname: BraidArchiveDamaged
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: 'a has 3 missing, corrupt or stranded objects.', runbook: docs/guides/troubleshoot.md#braidarchivedamaged}

  - name: a link that stays incomplete fires an alert
    interval: 1m
    input_series:
      - {series: 'braid_mirror_incomplete{job="braid", instance="a", link="east"}', values: '1x20'}
    alert_rule_test:
      - {eval_time: 9m, alertname: BraidMirrorIncomplete, exp_alerts: []}
      - eval_time: 15m
        alertname: BraidMirrorIncomplete
        exp_alerts:
          - exp_labels: {severity: critical, link: east}
            exp_annotations: {summary: Mirror link east cannot copy everything., runbook: docs/guides/troubleshoot.md#braidmirrorincomplete}

  - name: a store outage fires alerts, but one failed request, a long upload interval and disabled backups do not
    interval: 1m
    input_series:
      - {series: 'braid_archive_request_errors_total{instance="a"}', values: '0+2x30'}
      - {series: 'braid_archive_request_errors_total{instance="b"}', values: '0x14 1x15'}
      - {series: 'braid_archive_failing_replicas{instance="a"}', values: '0x30'}
      - {series: 'braid_archive_failing_replicas{instance="b"}', values: '0x30'}
      - {series: 'braid_archive_upload_lag_seconds{instance="a"}', values: '600+60x30'}
      - {series: 'braid_archive_upload_lag_seconds{instance="b"}', values: '600+60x30'}
      - {series: 'braid_archive_upload_interval_seconds{instance="a"}', values: '300x30'}
      - {series: 'braid_archive_upload_interval_seconds{instance="b"}', values: '3600x30'}
      - {series: 'braid_archive_rewrite_overdue_seconds{instance="a"}', values: '3000+60x30'}
      - {series: 'braid_archive_rewrite_overdue_seconds{instance="b"}', values: '60x30'}
      - {series: 'braid_backup_age_seconds{instance="a"}', values: '7200+60x30'}
      - {series: 'braid_backup_age_seconds{instance="b"}', values: '7200+60x30'}
      - {series: 'braid_backup_interval_seconds{instance="a"}', values: '3600x30'}
      - {series: 'braid_backup_interval_seconds{instance="b"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 9m, alertname: BraidObjectStoreFails, exp_alerts: []}
      - eval_time: 18m
        alertname: BraidObjectStoreFails
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: a fails to use the object store., runbook: docs/guides/troubleshoot.md#braidobjectstorefails}
      - {eval_time: 9m, alertname: BraidUploadLags, exp_alerts: []}
      - eval_time: 18m
        alertname: BraidUploadLags
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: Uploads from a are over 15 minutes late., runbook: docs/guides/troubleshoot.md#braiduploadlags}
      - {eval_time: 9m, alertname: BraidErasureOverdue, exp_alerts: []}
      - eval_time: 18m
        alertname: BraidErasureOverdue
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: a is over an hour late in erasing deleted records from the object store., runbook: docs/guides/troubleshoot.md#braiderasureoverdue}
      - {eval_time: 9m, alertname: BraidBackupOverdue, exp_alerts: []}
      - eval_time: 18m
        alertname: BraidBackupOverdue
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: a has missed at least two restore points., runbook: docs/guides/troubleshoot.md#braidbackupoverdue}

  - name: late erasures fire
    interval: 1m
    input_series:
      - {series: 'braid_erasures_overdue{instance="a"}', values: 0x9 1x9}
      - {series: 'braid_erasures_too_slow{instance="a"}', values: 0x9 1x9}
    alert_rule_test:
      - {eval_time: 9m, alertname: BraidErasureMissedDeadline, exp_alerts: []}
      - eval_time: 18m
        alertname: BraidErasureMissedDeadline
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: An erasure has missed its deadline., runbook: docs/guides/troubleshoot.md#braiderasuremisseddeadline}
      - {eval_time: 9m, alertname: BraidErasureTooSlow, exp_alerts: []}
      - eval_time: 18m
        alertname: BraidErasureTooSlow
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: The rewrite rate cannot meet the deadline of an erasure., runbook: docs/guides/troubleshoot.md#braiderasuretooslow}

  - name: a security gap fires until it is closed
    interval: 1m
    input_series:
      - {series: 'braid_security_gaps{instance="a", kind="delegation_tokens"}', values: '2x10 0x10'}
      - {series: 'braid_security_gaps{instance="a", kind="peer_ports"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 4m, alertname: BraidSecurityGap, exp_alerts: []}
      - eval_time: 8m
        alertname: BraidSecurityGap
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, kind: delegation_tokens}
            exp_annotations: {summary: a reports unprotected delegation_tokens., runbook: docs/guides/troubleshoot.md#braidsecuritygap}
      - {eval_time: 15m, alertname: BraidSecurityGap, exp_alerts: []}

  - name: skipped records fire for an hour
    interval: 1m
    input_series:
      - {series: 'braid_fetch_incomplete_total{instance="a", cause="retention"}', values: '0x5 1x70'}
      - {series: 'braid_fetch_incomplete_total{instance="a", cause="old_format"}', values: '3x75'}
    alert_rule_test:
      - {eval_time: 4m, alertname: BraidRecordsSkipped, exp_alerts: []}
      - eval_time: 60m
        alertname: BraidRecordsSkipped
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, cause: retention}
            exp_annotations: {summary: Readers or mirror links on a miss records because of retention., runbook: docs/guides/troubleshoot.md#braidrecordsskipped}
      - {eval_time: 70m, alertname: BraidRecordsSkipped, exp_alerts: []}

  - name: a certificate fires one alert for all listeners until it is renewed
    interval: 1m
    input_series:
      - {series: 'braid_certificate_remaining_seconds{instance="a", listener="SSL", setting="ssl.keystore.location"}', values: '86400x10 7776000x10'}
      - {series: 'braid_certificate_remaining_seconds{instance="a", listener="ADMIN", setting="ssl.keystore.location"}', values: '86400x10 7776000x10'}
      - {series: 'braid_certificate_remaining_seconds{instance="a", listener="raft", setting="raft.tls.certificate.file"}', values: '2592000x20'}
    alert_rule_test:
      - eval_time: 8m
        alertname: BraidCertificateExpires
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, setting: ssl.keystore.location}
            exp_annotations: {summary: A certificate in ssl.keystore.location on a has 1d 0h 0m 0s left., runbook: docs/guides/troubleshoot.md#braidcertificateexpires}
      - {eval_time: 15m, alertname: BraidCertificateExpires, exp_alerts: []}
