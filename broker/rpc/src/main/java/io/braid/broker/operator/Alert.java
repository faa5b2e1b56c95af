package io.braid.broker.operator;

/** The conditions that have an alert rule in deploy/prometheus/alerts.yml. */
public enum Alert {
    NODE_DOWN("BraidNodeDown", true),
    SHARDS_OFFLINE("BraidShardsOffline", true),
    SHARDS_UNDER_REPLICATED("BraidShardsUnderReplicated", false),
    NO_CONTROLLER_LEADER("BraidNoControllerLeader", true),
    BROKER_FENCED("BraidBrokerFenced", true),
    METADATA_BEHIND("BraidMetadataBehind", false),
    GROUP_LAG_GROWS("BraidGroupLagGrows", false),
    QUEUE_BACKLOG_GROWS("BraidQueueBacklogGrows", false),
    DEAD_LETTERS_BLOCKED("BraidDeadLettersBlocked", false),
    QUEUE_PROBLEM("BraidQueueProblem", false),
    TRANSACTION_OPEN("BraidTransactionOpenTooLong", false),
    PREFIX_NEARLY_FULL("BraidPrefixNearlyFull", false),
    INTERNAL_ERRORS("BraidInternalErrors", false),
    CONNECTIONS_REFUSED("BraidConnectionsRefused", false),
    FETCH_SESSIONS_REJECTED("BraidFetchSessionsRejected", false),
    RECORDS_SKIPPED("BraidRecordsSkipped", false),
    LOG_DIRECTORY_READ_ONLY("BraidLogDirectoryReadOnly", true),
    DISK_LOW("BraidDiskLow", false),
    DISK_FILLS_UP("BraidDiskFillsUp", false),
    LOG_DAMAGED("BraidLogDamaged", true),
    CORRUPTION_FOUND("BraidCorruptionFound", false),
    UNSYNCED_TAIL_LOST("BraidUnsyncedTailLost", false),
    DISK_SLOW("BraidDiskSlow", false),
    FSYNC_SLOW("BraidFsyncSlow", false),
    DEAD_BYTES("BraidDeadBytes", false),
    COLLECTS_GARBAGE("BraidCollectsGarbage", false),
    STATE_FLUSH_BEHIND("BraidStateFlushBehind", false),
    OPEN_TRANSACTIONS_NEAR_LIMIT("BraidOpenTransactionsNearLimit", false),
    SHARDS_RECOVERING("BraidShardsRecovering", false),
    STATE_REBUILT("BraidStateRebuilt", false),
    ELECTED_WITHOUT_LOG("BraidElectedWithoutLog", false),
    LEADER_LACKS_RECORDS("BraidLeaderLacksRecords", true),
    SHARD_DEFECT("BraidShardDefect", false),
    KEY_INDEX_FAILS("BraidKeyIndexFails", true),
    COORDINATOR_MEMORY_LOW("BraidCoordinatorMemoryLow", false),
    GROUP_OVERSIZED("BraidGroupOversized", false),
    COORDINATOR_NOT_LOADED("BraidCoordinatorNotLoaded", true),
    OFFSETS_DISK_LOW("BraidOffsetsDiskLow", false),
    MIRROR_LAGS("BraidMirrorLags", false),
    MIRROR_STOPPED("BraidMirrorStopped", true),
    MIRROR_INCOMPLETE("BraidMirrorIncomplete", true),
    OBJECT_STORE_FAILS("BraidObjectStoreFails", false),
    OBJECT_STORE_FENCED("BraidObjectStoreFenced", true),
    ARCHIVE_DAMAGED("BraidArchiveDamaged", true),
    UPLOAD_LAGS("BraidUploadLags", false),
    ERASURE_OVERDUE("BraidErasureOverdue", false),
    ERASURE_MISSED_DEADLINE("BraidErasureMissedDeadline", true),
    ERASURE_TOO_SLOW("BraidErasureTooSlow", false),
    BACKUP_OVERDUE("BraidBackupOverdue", false),
    BACKUP_FAILS("BraidBackupFails", true),
    RECORDS_ONLY_IN_BACKUP("BraidRecordsOnlyInBackup", true),
    RETENTION_PAUSED("BraidRetentionPaused", false),
    CERTIFICATE_EXPIRES("BraidCertificateExpires", false),
    SECURITY_GAP("BraidSecurityGap", false),
    FILES_RUN_OUT("BraidFilesRunOut", false);

    private final String rule;
    private final boolean error;

    Alert(String rule, boolean error) {
        this.rule = rule;
        this.error = error;
    }

    /** Returns the name of the alert rule, which is also the heading of its runbook. */
    public String rule() {
        return rule;
    }

    /** Creates an occurrence of this condition. */
    public HealthIssue issue(String subject, String message, String action) {
        return new HealthIssue(rule, error, subject, message, action);
    }
}
