# Alert rules for Braid. Each alert has a runbook in docs/guides/troubleshoot.md; tests/monitoring/run.sh tests the rules.
groups:
  - name: braid-cluster
    rules:
      - alert: BraidNodeDown
        expr: up{job="braid"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} is unreachable.'
          runbook: docs/guides/troubleshoot.md#braidnodedown

      - alert: BraidShardsOffline
        expr: max(braid_cluster_shards_offline) > 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: '{{ $value }} shards have no leader, so their partitions are unavailable for reads and writes.'
          runbook: docs/guides/troubleshoot.md#braidshardsoffline

      - alert: BraidShardsUnderReplicated
        expr: max(braid_cluster_shards_underreplicated) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} shards are under-replicated.'
          runbook: docs/guides/troubleshoot.md#braidshardsunderreplicated

      - alert: BraidNoControllerLeader
        expr: max(braid_quorum_leader) < 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: 'There is no active controller. Produce and fetch continue, but metadata changes and leader elections are blocked.'
          runbook: docs/guides/troubleshoot.md#braidnocontrollerleader

      - alert: BraidBrokerFenced
        expr: max(braid_cluster_brokers_fenced) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} registered brokers are down or not ready.'
          runbook: docs/guides/troubleshoot.md#braidbrokerfenced

      - alert: BraidMetadataBehind
        expr: (scalar(max(braid_metadata_version)) - braid_metadata_version{job="braid"}) > 100
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} is {{ $value }} metadata changes behind the most current node.'
          runbook: docs/guides/troubleshoot.md#braidmetadatabehind

  - name: braid-clients
    rules:
      - alert: BraidGroupLagGrows
        expr: sum by (group, topic) (braid_groups_lag) > 10000 and sum by (group, topic) (deriv(braid_groups_lag[10m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'Group {{ $labels.group }} has a growing lag of {{ $value }} records on topic {{ $labels.topic }}.'
          runbook: docs/guides/troubleshoot.md#braidgrouplaggrows

      - alert: BraidQueueBacklogGrows
        expr: braid_queue_backlog - braid_queue_delayed > 10000 and deriv(braid_queue_backlog[10m]) > deriv(braid_queue_delayed[10m])
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'The backlog of share group {{ $labels.group }} on {{ $labels.instance }} has grown to {{ $value }} records.'
          runbook: docs/guides/troubleshoot.md#braidqueuebackloggrows

      - alert: BraidDeadLettersBlocked
        expr: sum by (group) (braid_queue_dead_letters_pending and braid_queue_problems > 0) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Share group {{ $labels.group }} cannot write {{ $value }} records to its dead-letter topic.'
          runbook: docs/guides/troubleshoot.md#braiddeadlettersblocked

      - alert: BraidQueueProblem
        expr: sum by (group) (braid_queue_problems unless braid_queue_dead_letters_pending > 0) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Share group {{ $labels.group }} has lost, may lose or cannot deliver records.'
          runbook: docs/guides/troubleshoot.md#braidqueueproblem

      - alert: BraidTransactionOpenTooLong
        expr: braid_transactions_oldest_seconds{job="braid"} > 300
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: 'A transaction on {{ $labels.instance }} has been open for {{ $value }} s, and read_committed consumers cannot read past it.'
          runbook: docs/guides/troubleshoot.md#braidtransactionopentoolong

      - alert: BraidPrefixNearlyFull
        expr: max by (holder, quota) (braid_quota_use{quota=~"topics|partitions|stored_bytes"} / braid_quota_limit) > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.holder }} uses {{ $value | humanizePercentage }} of its {{ $labels.quota }} quota.'
          runbook: docs/guides/troubleshoot.md#braidprefixnearlyfull

      - alert: BraidInternalErrors
        expr: sum by (instance, api) (rate(braid_request_errors_total{error="UNKNOWN_SERVER_ERROR"}[5m])) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} is failing {{ $labels.api }} requests with UNKNOWN_SERVER_ERROR.'
          runbook: docs/guides/troubleshoot.md#braidinternalerrors

      - alert: BraidConnectionsRefused
        expr: sum by (instance) (rate(braid_connections_refused_total[5m])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has reached a connection limit and is rejecting connections.'
          runbook: docs/guides/troubleshoot.md#braidconnectionsrefused

      - alert: BraidFetchSessionsRejected
        expr: sum by (instance, setting) (rate(braid_fetch_sessions_rejected_total[5m])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} is rejecting fetch sessions because of {{ $labels.setting }}.'
          runbook: docs/guides/troubleshoot.md#braidfetchsessionsrejected

      - alert: BraidRecordsSkipped
        expr: sum by (instance, cause) (increase(braid_fetch_incomplete_total[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: 'Readers or mirror links on {{ $labels.instance }} miss records because of {{ $labels.cause }}.'
          runbook: docs/guides/troubleshoot.md#braidrecordsskipped

  - name: braid-storage
    rules:
      - alert: BraidLogDirectoryReadOnly
        expr: braid_log_directories_readonly > 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} has {{ $value }} read-only log directories.'
          runbook: docs/guides/troubleshoot.md#braidlogdirectoryreadonly

      - alert: BraidDiskLow
        expr: braid_log_disk_free_bytes / braid_log_disk_size_bytes < 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has {{ $value | humanizePercentage }} free disk space in {{ $labels.directory }}.'
          runbook: docs/guides/troubleshoot.md#braiddisklow

      - alert: BraidDiskFillsUp
        expr: predict_linear(braid_log_disk_free_bytes[1h], 4 * 3600) < 0 and braid_log_disk_free_bytes / braid_log_disk_size_bytes < 0.4
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.directory }} on {{ $labels.instance }} will be full within four hours at the rate of the last hour.'
          runbook: docs/guides/troubleshoot.md#braiddiskfillsup

      - alert: BraidLogDamaged
        expr: braid_shards_damaged > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} has a corrupt log that it has not repaired.'
          runbook: docs/guides/troubleshoot.md#braidlogdamaged

      - alert: BraidCorruptionFound
        expr: increase(braid_log_damages_total[1h]) > 0
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} found corruption in log entries that had been fsynced.'
          runbook: docs/guides/troubleshoot.md#braidcorruptionfound

      - alert: BraidUnsyncedTailLost
        expr: increase(braid_log_lost_bytes_total[1h]) > 0
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} lost the unsynced tail of a log in a power failure or with its volume; it restores the tail from the other replicas.'
          runbook: docs/guides/troubleshoot.md#braidunsyncedtaillost

      - alert: BraidDiskSlow
        expr: braid_log_disk_slow > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The disk of {{ $labels.directory }} on {{ $labels.instance }} is slow, so healthy nodes take over where they can.'
          runbook: docs/guides/troubleshoot.md#braiddiskslow

      - alert: BraidFsyncSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(braid_log_fsync_seconds_bucket[5m]))) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The p99 fsync latency on {{ $labels.instance }} is {{ $value }} s.'
          runbook: docs/guides/troubleshoot.md#braidfsyncslow

      - alert: BraidDeadBytes
        expr: braid_log_dead_bytes / braid_log_size_bytes > 0.5 and braid_log_size_bytes > 10e9
        for: 6h
        labels:
          severity: warning
        annotations:
          summary: '{{ $value | humanizePercentage }} of the log bytes on {{ $labels.instance }} are dead, and segment rewriting is not reclaiming them.'
          runbook: docs/guides/troubleshoot.md#braiddeadbytes

  - name: braid-process
    rules:
      - alert: BraidCollectsGarbage
        expr: sum by (instance) (rate(jvm_gc_pause_seconds_sum{job="braid"}[5m])) > 0.2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} spends {{ $value | humanizePercentage }} of its time in garbage collection pauses.'
          runbook: docs/guides/troubleshoot.md#braidcollectsgarbage

      - alert: BraidStateFlushBehind
        expr: braid_state_unflushed_bytes{job="braid"} / braid_state_budget_bytes{job="braid"} > 0.6
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Unflushed changes on {{ $labels.instance }} use {{ $value | humanizePercentage }} of the state budget; writes wait at 75%.'
          runbook: docs/guides/troubleshoot.md#braidstateflushbehind

      - alert: BraidOpenTransactionsNearLimit
        expr: braid_open_transactions{job="braid"} / braid_open_transactions_limit{job="braid"} > 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Open transactions on {{ $labels.instance }} have reached {{ $value | humanizePercentage }} of their limit.'
          runbook: docs/guides/troubleshoot.md#braidopentransactionsnearlimit

      - alert: BraidShardsRecovering
        expr: braid_shards_recovering > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has {{ $value }} shards whose recovery has not finished.'
          runbook: docs/guides/troubleshoot.md#braidshardsrecovering

      - alert: BraidStateRebuilt
        expr: increase(braid_state_rebuilds_total[1h]) > 0
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} found a corrupt state file and reopened its shard.'
          runbook: docs/guides/troubleshoot.md#braidstaterebuilt

      - alert: BraidLeaderLacksRecords
        expr: braid_shards_refusing > 0
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} has committed records that the leader of their shard lacks.'
          runbook: docs/guides/troubleshoot.md#braidleaderlacksrecords

      - alert: BraidElectedWithoutLog
        expr: increase(braid_shard_missing_log_elections_total[1h]) > 0 or (braid_shard_missing_log_elections_total > 0 unless braid_shard_missing_log_elections_total offset 1h)
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} recovered a shard without the log of its last in-sync replica.'
          runbook: docs/guides/troubleshoot.md#braidelectedwithoutlog

      - alert: BraidShardDefect
        expr: increase(braid_shard_defects_total[1h]) > 0
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: 'An unexpected exception took a shard offline on {{ $labels.instance }}.'
          runbook: docs/guides/troubleshoot.md#braidsharddefect

      - alert: BraidKeyIndexFails
        expr: braid_key_index_failing{job="braid"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} cannot build or write the key index of {{ $value }} shards.'
          runbook: docs/guides/troubleshoot.md#braidkeyindexfails

      - alert: BraidCoordinatorMemoryLow
        expr: braid_coordinator_state_bytes{job="braid"} / braid_coordinator_budget_bytes{job="braid"} > 0.7
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The coordinators on {{ $labels.instance }} use {{ $value | humanizePercentage }} of their memory budget.'
          runbook: docs/guides/troubleshoot.md#braidcoordinatormemorylow

      - alert: BraidGroupOversized
        expr: braid_groups_oversized{job="braid"} > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} groups on {{ $labels.instance }} are too large to read all their topics.'
          runbook: docs/guides/troubleshoot.md#braidgroupoversized

      - alert: BraidCoordinatorNotLoaded
        expr: braid_coordinator_unloaded{job="braid"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $value }} coordinator partitions on {{ $labels.instance }} do not fit in memory.'
          runbook: docs/guides/troubleshoot.md#braidcoordinatornotloaded

      - alert: BraidOffsetsDiskLow
        expr: braid_offsets_disk_bytes{job="braid"} / braid_offsets_disk_limit_bytes{job="braid"} > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The committed offsets on {{ $labels.instance }} use {{ $value | humanizePercentage }} of their disk limit.'
          runbook: docs/guides/troubleshoot.md#braidoffsetsdisklow

      - alert: BraidFilesRunOut
        expr: process_files_open_files{job="braid"} / process_files_max_files{job="braid"} > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has {{ $value | humanizePercentage }} of its file descriptors in use.'
          runbook: docs/guides/troubleshoot.md#braidfilesrunout

      - alert: BraidCertificateExpires
        expr: min by (instance, setting) (braid_certificate_remaining_seconds) < 21 * 86400
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'A certificate in {{ $labels.setting }} on {{ $labels.instance }} has {{ $value | humanizeDuration }} left.'
          runbook: docs/guides/troubleshoot.md#braidcertificateexpires

      - alert: BraidSecurityGap
        expr: braid_security_gaps > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} reports unprotected {{ $labels.kind }}.'
          runbook: docs/guides/troubleshoot.md#braidsecuritygap

  - name: braid-mirroring
    rules:
      - alert: BraidMirrorLags
        expr: max by (link) (braid_mirror_lag_seconds) > 300 unless max by (link) (braid_mirror_paused) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Mirror link {{ $labels.link }} is {{ $value }} seconds behind its source.'
          runbook: docs/guides/troubleshoot.md#braidmirrorlags

      - alert: BraidMirrorStopped
        expr: sum by (link) (braid_mirror_stopped_partitions) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Mirror link {{ $labels.link }} has stopped copying {{ $value }} partitions.'
          runbook: docs/guides/troubleshoot.md#braidmirrorstopped

      - alert: BraidMirrorIncomplete
        expr: max by (link) (braid_mirror_incomplete) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: 'Mirror link {{ $labels.link }} cannot copy everything.'
          runbook: docs/guides/troubleshoot.md#braidmirrorincomplete

  - name: braid-object-storage
    rules:
      - alert: BraidObjectStoreFails
        expr: sum by (instance) (increase(braid_archive_request_errors_total[5m])) > 0 or sum by (instance) (braid_archive_failing_replicas) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} fails to use the object store.'
          runbook: docs/guides/troubleshoot.md#braidobjectstorefails

      - alert: BraidObjectStoreFenced
        expr: braid_archive_fenced > 0
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} has stopped changing the object store.'
          runbook: docs/guides/troubleshoot.md#braidobjectstorefenced

      - alert: BraidArchiveDamaged
        expr: braid_archive_damaged_objects + braid_archive_stranded_objects > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} has {{ $value }} missing, corrupt or stranded objects.'
          runbook: docs/guides/troubleshoot.md#braidarchivedamaged

      - alert: BraidUploadLags
        expr: braid_archive_upload_lag_seconds > braid_archive_upload_interval_seconds + 900
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Uploads from {{ $labels.instance }} are over 15 minutes late.'
          runbook: docs/guides/troubleshoot.md#braiduploadlags

      - alert: BraidErasureOverdue
        expr: braid_archive_rewrite_overdue_seconds > 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} is over an hour late in erasing deleted records from the object store.'
          runbook: docs/guides/troubleshoot.md#braiderasureoverdue

      - alert: BraidErasureMissedDeadline
        expr: braid_erasures_overdue > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: An erasure has missed its deadline.
          runbook: docs/guides/troubleshoot.md#braiderasuremisseddeadline

      - alert: BraidErasureTooSlow
        expr: braid_erasures_too_slow > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The rewrite rate cannot meet the deadline of an erasure.
          runbook: docs/guides/troubleshoot.md#braiderasuretooslow

      - alert: BraidBackupOverdue
        expr: braid_backup_age_seconds > 2 * (braid_backup_interval_seconds > 0) + 600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has missed at least two restore points.'
          runbook: docs/guides/troubleshoot.md#braidbackupoverdue

      - alert: BraidBackupFails
        expr: braid_backup_failing > 0
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} cannot create an intact restore point.'
          runbook: docs/guides/troubleshoot.md#braidbackupfails

      - alert: BraidRecordsOnlyInBackup
        expr: braid_backup_loss_holds > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The cluster of {{ $labels.instance }} has lost records that a restore point still has.'
          runbook: docs/guides/troubleshoot.md#braidrecordsonlyinbackup

      - alert: BraidRetentionPaused
        expr: braid_retention_paused > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'The cluster of {{ $labels.instance }} has not resumed retention after a restore.'
          runbook: docs/guides/troubleshoot.md#braidretentionpaused
