package io.braid.broker.peer;

import io.braid.protocol.ApiCatalog;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.message.FetchMetadataResponse;
import io.braid.quorum.message.VendorApis;

/** The inter-broker APIs. */
public final class ReplicationApis {
    /**
     * The name under which a broker registers its {@code inter.broker.listener}. It is not a valid client listener
     * name.
     */
    public static final String LISTENER = "inter.broker";

    public static final short FETCH_METADATA = VendorApis.FETCH_METADATA;
    public static final short REPLICA_FETCH = 10_020;
    public static final short REPLICA_SNAPSHOT = 10_021;
    public static final short REPLICA_SNAPSHOT_CHUNK = 10_022;
    public static final short HIGH_WATERMARKS = 10_023;
    public static final short TRANSACTION_JOIN = 10_024;
    public static final short TRANSACTION_END = 10_025;
    public static final short OPEN_PARTITIONS = 10_026;
    public static final short CLIENT_REQUEST = 10_027;
    public static final short CLIENT_NOTICE = 10_028;
    public static final short MIRROR_ACTIVITY = 10_048;
    public static final short COPY_ENDS = 10_049;
    public static final short EMPTY_TOPICS = 10_029;
    public static final short CLIENT_LINK = 10_030;
    public static final short STORED_BYTES = 10_031;
    public static final short STORAGE_REPORT = 10_112;
    public static final short OFFSET_RANGES = 10_038;
    public static final short COPY_OFFSETS = 10_039;
    public static final short DEAD_LETTERS = 10_095;
    public static final short LED_QUEUES = 10_090;
    public static final short REPLICA_LOG = 10_122;
    public static final short BACKUP_STEP = 10_103;
    public static final short MOVE = 10_115;
    public static final short SURVIVORS = 10_116;

    /** The APIs of an inter-broker listener. */
    public static final ApiCatalog CATALOG = catalog();

    private ReplicationApis() {}

    private static ApiCatalog catalog() {
        short v0 = 0;
        return ApiCatalog.builder()
                .vendor(REPLICA_FETCH, v0, v0, ReplicaFetchRequest::new, ReplicaFetchResponse::new, "ReplicaFetch")
                .vendor(
                        REPLICA_SNAPSHOT,
                        v0,
                        v0,
                        ReplicaSnapshotRequest::new,
                        ReplicaSnapshotResponse::new,
                        "ReplicaSnapshot")
                .vendor(
                        REPLICA_SNAPSHOT_CHUNK,
                        v0,
                        v0,
                        ReplicaSnapshotChunkRequest::new,
                        ReplicaSnapshotChunkResponse::new,
                        "ReplicaSnapshotChunk")
                .vendor(
                        HIGH_WATERMARKS,
                        v0,
                        v0,
                        HighWatermarksRequest::new,
                        HighWatermarksResponse::new,
                        "HighWatermarks")
                .vendor(
                        TRANSACTION_JOIN,
                        v0,
                        v0,
                        TransactionJoinRequest::new,
                        TransactionJoinResponse::new,
                        "TransactionJoin")
                .vendor(
                        TRANSACTION_END,
                        v0,
                        v0,
                        TransactionEndRequest::new,
                        TransactionEndResponse::new,
                        "TransactionEnd")
                .vendor(
                        OPEN_PARTITIONS,
                        v0,
                        v0,
                        OpenPartitionsRequest::new,
                        OpenPartitionsResponse::new,
                        "OpenPartitions")
                .vendorInAnyOrder(CLIENT_REQUEST, v0, v0, ClientRequest::new, ClientResponse::new, "ClientRequest")
                .vendorInAnyOrder(
                        OFFSET_RANGES, v0, v0, OffsetRangesRequest::new, OffsetRangesResponse::new, "OffsetRanges")
                .vendorInAnyOrder(
                        COPY_OFFSETS, v0, v0, CopyOffsetsRequest::new, CopyOffsetsResponse::new, "CopyOffsets")
                .vendorInAnyOrder(
                        MIRROR_ACTIVITY,
                        v0,
                        v0,
                        MirrorActivityRequest::new,
                        MirrorActivityResponse::new,
                        "MirrorActivity")
                .vendorInAnyOrder(COPY_ENDS, v0, v0, CopyEndsRequest::new, CopyEndsResponse::new, "CopyEnds")
                .vendorInAnyOrder(LED_QUEUES, v0, v0, LedQueuesRequest::new, LedQueuesResponse::new, "LedQueues")
                .vendorInAnyOrder(DEAD_LETTERS, v0, v0, DeadLetterRequest::new, DeadLetterResponse::new, "DeadLetters")
                .vendorInAnyOrder(BACKUP_STEP, v0, v0, BackupStepRequest::new, BackupStepResponse::new, "BackupStep")
                .vendorInAnyOrder(REPLICA_LOG, v0, v0, ReplicaLogRequest::new, ReplicaLogResponse::new, "ReplicaLog")
                .vendorInAnyOrder(MOVE, v0, v0, MoveRequest::new, MoveResponse::new, "MovePartition")
                .vendorInAnyOrder(SURVIVORS, v0, v0, SurvivorsRequest::new, SurvivorsResponse::new, "Survivors")
                .vendor(FETCH_METADATA, v0, v0, FetchMetadataRequest::new, FetchMetadataResponse::new, "FetchMetadata")
                .vendor(CLIENT_NOTICE, v0, v0, ClientNotice::new, ClientNotice::new, "ClientNotice")
                .vendor(CLIENT_LINK, v0, v0, ClientLink::new, ClientLink::new, "ClientLink")
                .vendor(EMPTY_TOPICS, v0, v0, EmptyTopicsRequest::new, EmptyTopicsResponse::new, "EmptyTopics")
                .vendorInAnyOrder(
                        STORAGE_REPORT, v0, v0, StorageReportRequest::new, StorageReport::new, "StorageReport")
                .vendor(STORED_BYTES, v0, v0, StoredBytesRequest::new, StoredBytesResponse::new, "StoredBytes")
                .build();
    }
}
