package io.braid.broker.operator;

import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;
import io.braid.quorum.message.DescribeBalancerRequest;
import io.braid.quorum.message.DescribeBalancerResponse;
import io.braid.quorum.message.SubmitCommandRequest;
import io.braid.quorum.message.SubmitCommandResponse;
import io.braid.quorum.message.VendorApis;
import org.apache.kafka.common.protocol.ApiKeys;

/** The APIs that operator tools can send to any broker. */
public final class OperatorApis {
    public static final short DESCRIBE_SHARDS = 10_040;
    public static final short SHARD_STATS = 10_041;
    public static final short RESTART_CHECK = 10_042;
    public static final short DESCRIBE_HEALTH = 10_043;
    public static final short DESCRIBE_BALANCER = VendorApis.DESCRIBE_BALANCER;
    public static final short DESCRIBE_STORAGE = 10_110;
    public static final short UPLOAD_SHARDS = 10_111;
    public static final short DESCRIBE_MOVES = 10_117;
    public static final short START_RESTORE = 10_160;
    public static final short END_RESTORE = 10_161;
    public static final short LIST_RESTORES = 10_162;
    public static final short DESCRIBE_MIRRORS = 10_044;
    public static final short ALTER_MIRROR = 10_045;
    public static final short MIRROR_TOPICS = 10_046;
    public static final short LIST_QUEUES = 10_091;
    public static final short DESCRIBE_QUEUES = 10_092;
    public static final short REDRIVE_QUEUES = 10_093;
    public static final short CREATE_BACKUP = 10_100;
    public static final short LIST_BACKUPS = 10_101;
    public static final short VERIFY_BACKUP = 10_102;
    public static final short HOLD_BACKUP = 10_104;

    /** The same API as on the controller listener, restricted to operator commands. The broker forwards it. */
    public static final short SUBMIT_COMMAND = VendorApis.SUBMIT_COMMAND;

    /** The APIs that the command line uses. */
    public static final ApiCatalog CATALOG = catalog(ApiCatalog.builder());

    /** The same APIs plus the Kafka APIs that the command line needs to authenticate and to check the quorum. */
    public static final ApiCatalog WITH_LOGIN = catalog(ApiCatalog.builder()
            .kafka(ApiKeys.SASL_HANDSHAKE)
            .kafka(ApiKeys.SASL_AUTHENTICATE)
            .kafka(ApiKeys.DESCRIBE_QUORUM));

    private OperatorApis() {}

    public static Api api(short key) {
        return CATALOG.api(key).orElseThrow();
    }

    private static ApiCatalog catalog(ApiCatalog.Builder login) {
        return login.vendor(DESCRIBE_SHARDS, "DescribeShards", DescribeShardsRequest::new, DescribeShardsResponse::new)
                .vendor(SHARD_STATS, "ShardStats", ShardStatsRequest::new, ShardStatsResponse::new)
                .vendor(
                        DESCRIBE_BALANCER,
                        "DescribeBalancer",
                        DescribeBalancerRequest::new,
                        DescribeBalancerResponse::new)
                .vendor(DESCRIBE_MOVES, "DescribeMoves", DescribeMovesRequest::new, DescribeMovesResponse::new)
                .vendor(
                        START_RESTORE,
                        "StartRestore",
                        StartRestoreRequest::new,
                        () -> new RestoresResponse(START_RESTORE))
                .vendor(END_RESTORE, "EndRestore", EndRestoreRequest::new, () -> new RestoresResponse(END_RESTORE))
                .vendor(
                        LIST_RESTORES,
                        "ListRestores",
                        ListRestoresRequest::new,
                        () -> new RestoresResponse(LIST_RESTORES))
                .vendor(RESTART_CHECK, "RestartCheck", RestartCheckRequest::new, RestartCheckResponse::new)
                .vendor(DESCRIBE_HEALTH, "DescribeHealth", DescribeHealthRequest::new, DescribeHealthResponse::new)
                .vendor(
                        DESCRIBE_STORAGE,
                        "DescribeStorage",
                        () -> new StorageRequest(DESCRIBE_STORAGE),
                        () -> new StorageResponse(DESCRIBE_STORAGE))
                .vendor(
                        UPLOAD_SHARDS,
                        "UploadShards",
                        () -> new StorageRequest(UPLOAD_SHARDS),
                        () -> new StorageResponse(UPLOAD_SHARDS))
                .vendor(DESCRIBE_MIRRORS, "DescribeMirrors", DescribeMirrorsRequest::new, DescribeMirrorsResponse::new)
                .vendor(ALTER_MIRROR, "AlterMirror", AlterMirrorRequest::new, AlterMirrorResponse::new)
                .vendor(MIRROR_TOPICS, "MirrorTopics", MirrorTopicsRequest::new, MirrorTopicsResponse::new)
                .vendor(LIST_QUEUES, "ListQueues", ListQueuesRequest::new, ListQueuesResponse::new)
                .vendor(DESCRIBE_QUEUES, "DescribeQueues", DescribeQueuesRequest::new, DescribeQueuesResponse::new)
                .vendor(REDRIVE_QUEUES, "RedriveQueues", RedriveQueuesRequest::new, RedriveQueuesResponse::new)
                .vendor(
                        CREATE_BACKUP,
                        "CreateBackup",
                        () -> new BackupRequest(CREATE_BACKUP, ""),
                        () -> new BackupResponse(CREATE_BACKUP))
                .vendor(
                        LIST_BACKUPS,
                        "ListBackups",
                        () -> new BackupRequest(LIST_BACKUPS, ""),
                        () -> new BackupResponse(LIST_BACKUPS))
                .vendor(
                        VERIFY_BACKUP,
                        "VerifyBackup",
                        () -> new BackupRequest(VERIFY_BACKUP, ""),
                        () -> new BackupResponse(VERIFY_BACKUP))
                .vendor(
                        HOLD_BACKUP,
                        "HoldBackup",
                        () -> new BackupRequest(HOLD_BACKUP, ""),
                        () -> new BackupResponse(HOLD_BACKUP))
                .vendor(SUBMIT_COMMAND, "SubmitCommand", SubmitCommandRequest::new, SubmitCommandResponse::new)
                .build();
    }
}
