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
    public static final short UNSETTLED_COPIES = 10_170;
    public static final short LINK_OFFSETS = 10_171;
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
    public static final short RESTORE_WRITE = 10_163;
    public static final short MOVE = 10_115;
    public static final short SURVIVORS = 10_116;

    /** The APIs of an inter-broker listener. */
    public static final ApiCatalog CATALOG = catalog();

    private ReplicationApis() {}

    private static ApiCatalog catalog() {
        return ApiCatalog.builder()
                .vendor(REPLICA_FETCH, "ReplicaFetch", ReplicaFetchRequest::new, ReplicaFetchResponse::new)
                .vendor(REPLICA_SNAPSHOT, "ReplicaSnapshot", ReplicaSnapshotRequest::new, ReplicaSnapshotResponse::new)
                .vendor(
                        REPLICA_SNAPSHOT_CHUNK,
                        "ReplicaSnapshotChunk",
                        ReplicaSnapshotChunkRequest::new,
                        ReplicaSnapshotChunkResponse::new)
                .vendor(HIGH_WATERMARKS, "HighWatermarks", HighWatermarksRequest::new, HighWatermarksResponse::new)
                .vendor(TRANSACTION_JOIN, "TransactionJoin", TransactionJoinRequest::new, TransactionJoinResponse::new)
                .vendor(TRANSACTION_END, "TransactionEnd", TransactionEndRequest::new, TransactionEndResponse::new)
                .vendor(OPEN_PARTITIONS, "OpenPartitions", OpenPartitionsRequest::new, OpenPartitionsResponse::new)
                .vendorInAnyOrder(CLIENT_REQUEST, "ClientRequest", ClientRequest::new, ClientResponse::new)
                .vendorInAnyOrder(OFFSET_RANGES, "OffsetRanges", OffsetRangesRequest::new, OffsetRangesResponse::new)
                .vendorInAnyOrder(COPY_OFFSETS, "CopyOffsets", CopyOffsetsRequest::new, CopyOffsetsResponse::new)
                .vendorInAnyOrder(
                        MIRROR_ACTIVITY, "MirrorActivity", MirrorActivityRequest::new, MirrorActivityResponse::new)
                .vendorInAnyOrder(COPY_ENDS, "CopyEnds", CopyEndsRequest::new, CopyEndsResponse::new)
                .vendorInAnyOrder(
                        UNSETTLED_COPIES, "UnsettledCopies", UnsettledCopiesRequest::new, UnsettledCopiesResponse::new)
                .vendorInAnyOrder(LINK_OFFSETS, "LinkOffsets", LinkOffsetsRequest::new, LinkOffsetsResponse::new)
                .vendorInAnyOrder(LED_QUEUES, "LedQueues", LedQueuesRequest::new, LedQueuesResponse::new)
                .vendorInAnyOrder(DEAD_LETTERS, "DeadLetters", DeadLetterRequest::new, DeadLetterResponse::new)
                .vendorInAnyOrder(BACKUP_STEP, "BackupStep", BackupStepRequest::new, BackupStepResponse::new)
                .vendorInAnyOrder(RESTORE_WRITE, "RestoreWrite", RestoreWriteRequest::new, RestoreWriteResponse::new)
                .vendorInAnyOrder(REPLICA_LOG, "ReplicaLog", ReplicaLogRequest::new, ReplicaLogResponse::new)
                .vendorInAnyOrder(MOVE, "MovePartition", MoveRequest::new, MoveResponse::new)
                .vendorInAnyOrder(SURVIVORS, "Survivors", SurvivorsRequest::new, SurvivorsResponse::new)
                .vendor(FETCH_METADATA, "FetchMetadata", FetchMetadataRequest::new, FetchMetadataResponse::new)
                .vendor(CLIENT_NOTICE, "ClientNotice", ClientNotice::new, ClientNotice::new)
                .vendor(CLIENT_LINK, "ClientLink", ClientLink::new, ClientLink::new)
                .vendor(EMPTY_TOPICS, "EmptyTopics", EmptyTopicsRequest::new, EmptyTopicsResponse::new)
                .vendorInAnyOrder(STORAGE_REPORT, "StorageReport", StorageReportRequest::new, StorageReport::new)
                .vendor(STORED_BYTES, "StoredBytes", StoredBytesRequest::new, StoredBytesResponse::new)
                .build();
    }
}
