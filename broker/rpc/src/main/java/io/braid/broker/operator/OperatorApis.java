package io.braid.broker.operator;

import io.braid.protocol.ApiCatalog;
import io.braid.quorum.message.DescribeBalancerRequest;
import io.braid.quorum.message.DescribeBalancerResponse;
import io.braid.quorum.message.SubmitCommandRequest;
import io.braid.quorum.message.SubmitCommandResponse;
import io.braid.quorum.message.VendorApis;
import java.util.List;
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

    private static ApiCatalog catalog(ApiCatalog.Builder login) {
        short v0 = 0;
        return login.vendor(
                        DESCRIBE_SHARDS,
                        v0,
                        v0,
                        DescribeShardsRequest::new,
                        DescribeShardsResponse::new,
                        "DescribeShards")
                .vendor(SHARD_STATS, v0, v0, ShardStatsRequest::new, ShardStatsResponse::new, "ShardStats")
                .vendor(
                        DESCRIBE_BALANCER,
                        v0,
                        v0,
                        DescribeBalancerRequest::new,
                        DescribeBalancerResponse::new,
                        "DescribeBalancer")
                .vendor(
                        DESCRIBE_MOVES,
                        v0,
                        v0,
                        () -> new DescribeMovesRequest(""),
                        DescribeMovesResponse::new,
                        "DescribeMoves")
                .vendor(RESTART_CHECK, v0, v0, RestartCheckRequest::new, RestartCheckResponse::new, "RestartCheck")
                .vendor(
                        DESCRIBE_HEALTH,
                        v0,
                        v0,
                        DescribeHealthRequest::new,
                        DescribeHealthResponse::new,
                        "DescribeHealth")
                .vendor(
                        DESCRIBE_STORAGE,
                        v0,
                        v0,
                        () -> new StorageRequest(DESCRIBE_STORAGE),
                        () -> new StorageResponse(DESCRIBE_STORAGE, StorageStatus.DISABLED),
                        "DescribeStorage")
                .vendor(
                        UPLOAD_SHARDS,
                        v0,
                        v0,
                        () -> new StorageRequest(UPLOAD_SHARDS),
                        () -> new StorageResponse(UPLOAD_SHARDS, StorageStatus.DISABLED),
                        "UploadShards")
                .vendor(
                        DESCRIBE_MIRRORS,
                        v0,
                        v0,
                        DescribeMirrorsRequest::new,
                        DescribeMirrorsResponse::new,
                        "DescribeMirrors")
                .vendor(ALTER_MIRROR, v0, v0, AlterMirrorRequest::new, AlterMirrorResponse::new, "AlterMirror")
                .vendor(MIRROR_TOPICS, v0, v0, MirrorTopicsRequest::new, MirrorTopicsResponse::new, "MirrorTopics")
                .vendor(LIST_QUEUES, v0, v0, ListQueuesRequest::new, ListQueuesResponse::new, "ListQueues")
                .vendor(
                        DESCRIBE_QUEUES,
                        v0,
                        v0,
                        DescribeQueuesRequest::new,
                        DescribeQueuesResponse::new,
                        "DescribeQueues")
                .vendor(REDRIVE_QUEUES, v0, v0, RedriveQueuesRequest::new, RedriveQueuesResponse::new, "RedriveQueues")
                .vendor(
                        CREATE_BACKUP,
                        v0,
                        v0,
                        () -> new BackupRequest(CREATE_BACKUP, ""),
                        () -> new BackupResponse(CREATE_BACKUP, List.of()),
                        "CreateBackup")
                .vendor(
                        LIST_BACKUPS,
                        v0,
                        v0,
                        () -> new BackupRequest(LIST_BACKUPS, ""),
                        () -> new BackupResponse(LIST_BACKUPS, List.of()),
                        "ListBackups")
                .vendor(
                        VERIFY_BACKUP,
                        v0,
                        v0,
                        () -> new BackupRequest(VERIFY_BACKUP, ""),
                        () -> new BackupResponse(VERIFY_BACKUP, List.of()),
                        "VerifyBackup")
                .vendor(
                        HOLD_BACKUP,
                        v0,
                        v0,
                        () -> new BackupRequest(HOLD_BACKUP, ""),
                        () -> new BackupResponse(HOLD_BACKUP, List.of()),
                        "HoldBackup")
                .vendor(SUBMIT_COMMAND, v0, v0, SubmitCommandRequest::new, SubmitCommandResponse::new, "SubmitCommand")
                .build();
    }
}
