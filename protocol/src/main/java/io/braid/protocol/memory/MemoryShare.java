package io.braid.protocol.memory;

import static io.braid.protocol.memory.MemoryShare.Kind.CEILING;
import static io.braid.protocol.memory.MemoryShare.Kind.DIRECT;
import static io.braid.protocol.memory.MemoryShare.Kind.LOAN;
import static io.braid.protocol.memory.MemoryShare.Kind.POOLED;
import static io.braid.protocol.memory.MemoryShare.Kind.RESERVED;
import static io.braid.protocol.memory.MemoryShare.Kind.SOFT;

import io.netty.util.internal.PlatformDependent;

/**
 * The shares of the heap and of direct memory. No other server class reads the JVM's limits, so a new budget needs a row here.
 * {@code MemoryPlan} applies a node's settings to the table and adds it up, and docs/guides/sizing.md is generated from it.
 */
public enum MemoryShare {
    /** The size of G1's default reserve for evacuation. */
    COLLECTOR_MARGIN(RESERVED, "Margin for garbage collection", percent(10)),
    IDLE_NODE(RESERVED, "The idle node", percent(0).atLeastMib(24)),
    DECOMPRESSION(RESERVED, "Decompression, and large records in views", percent(MemoryShare.DECOMPRESSION_PERCENT)),
    /** Small, because a decoded response is several times larger. */
    MIRROR_LISTINGS(RESERVED, "Listings from a mirror link's source", percent(MemoryShare.MIRROR_LISTINGS_PERCENT)),
    METADATA_FEED(RESERVED, "Recent metadata records for brokers", fraction(1, 36)),
    INDEX_FENCES(RESERVED, "Index fences", fraction(1, 64)),
    PARTITION_MOVES(RESERVED, "Records of partition moves", fraction(1, 64)),
    CLIENT_METRICS(RESERVED, "Client metrics", percent(1)),
    RECENT_BATCHES(RESERVED, "Locations of recent batches", fraction(1, 128).atMostMib(256)),
    WATCH_HISTORY(RESERVED, "Recent metadata changes for clients", fraction(1, 128)),
    RAFT_LOG(
            RESERVED,
            "The two newest segments of the Raft log",
            fraction(1, 128).atMostMib(64)),
    DEAD_LETTERS(
            RESERVED, "Copies of records for dead letters", fraction(1, 128).atMostMib(32)),

    CHANGE_JOURNALS(LOAN, "Journals of changes, once a standby has read them", fraction(1, 32)),
    EMPTY_TOPICS(LOAN, "Empty topics, while a rule deletes them", fraction(1, 32)),
    OFFSET_RESTORE(LOAN, "Group offsets, during a restore", fraction(1, 32)),

    MESSAGES(POOLED, "Guaranteed to requests, responses and HTTP bodies together", percent(10)),
    DECODED_REQUESTS(POOLED, "Decoded requests", percent(10)),
    LISTING_RESPONSES(POOLED, "Responses that list or describe resources", percent(10)),
    /** The minimum fits the largest response plus the reserve for other users. */
    HTTP_BODIES(POOLED, "HTTP bodies", percent(10).atLeastMib(32)),
    LIVE_STREAMS(
            POOLED, "Requests and readers of the stream listener", percent(40).atLeastMib(32)),
    MQTT_CLIENTS(
            POOLED, "Connections and messages of the MQTT listener", percent(40).atLeastMib(32)),
    METADATA(POOLED, "Metadata", percent(45)),
    TOPIC_CACHE(POOLED, "Cached topics, as part of the metadata", fraction(1, 10)),
    SCHEMAS(POOLED, "Schemas, as part of the metadata", percent(MemoryShare.SCHEMAS_PERCENT)),
    FETCH_SESSIONS(POOLED, "Fetch sessions and share sessions", percent(35)),
    STATE_CACHE(POOLED, "Cached partitions, producers and key indexes", percent(25)),
    COORDINATORS(POOLED, "Groups, offsets, queues and transactional ids", percent(25)),

    SORTED_WINDOWS(SOFT, "Order of the batches in merged segments", fraction(1, 16)),
    BATCH_WINDOWS(
            SOFT,
            "Next records of the batches that queues deliver",
            fraction(1, 64).atMostMib(256)),
    TOPIC_NAMES(SOFT, "Topic names for views", fraction(1, 16).atMostMib(1024)),

    STORED_COORDINATORS(CEILING, "Stored coordinator state that a broker loads", percent(60)),
    STORED_BATCH(CEILING, "Decompression of one batch in Braid's consumer", percent(25)),
    PATTERN_MATCHES(CEILING, "Topic names while a group resolves a pattern", fraction(1, 8)),
    DECODED_PAGES(
            CEILING,
            "Records that are being decoded for streams",
            fraction(1, 6).atLeastMib(32)),
    JSON_PAYLOADS(
            CEILING, "Large JSON payloads during validation", fraction(1, 8).atLeastMib(64)),

    BUFFER_MARGIN(DIRECT, "Margin for the buffer pool and the buffers of logs and threads", percent(10)),
    CLIENT_REQUESTS(DIRECT, "Client requests", fraction(1, 8).plusPercent(75)),
    UNSENT_RESPONSES(DIRECT, "Unsent responses, except fetched records", percent(20)),
    FETCHED_RECORDS(DIRECT, "Fetched records in flight", fraction(1, 8)),
    PEER_REQUESTS(
            DIRECT, "Requests from other brokers", fraction(1, 16).atMostMib(64).plusPercent(75)),
    REPLICATION_RESPONSES(DIRECT, "Large replication responses", fraction(1, 16)),
    GATEWAY_RESPONSES(DIRECT, "Large responses that a gateway forwards", fraction(1, 24)),
    DOWNLOADS(
            DIRECT,
            "Downloads from the object store",
            fraction(1, 16).atLeastMib(8).atMostMib(57)),
    /** Separate from the replication responses, because a slow source must not hold memory that followers need. */
    MIRROR_FETCHES(
            DIRECT,
            "Records that mirror links fetch",
            fraction(1, 32).atMostMib(MemoryShare.MIRROR_FETCHES_MIB).plusPercent(50)),
    DECOMPRESSED_BATCHES(DIRECT, "Decompressed batches of produce requests", fraction(1, 40));

    // Annotations need these sizes as constants.
    public static final int DECOMPRESSION_PERCENT = 10;
    public static final int MIRROR_LISTINGS_PERCENT = 3;
    public static final int SCHEMAS_PERCENT = 5;
    public static final int MIRROR_FETCHES_MIB = 64;

    /** The way in which a share counts toward its total. */
    public enum Kind {
        /** Heap that is always set aside. The remaining heap is the pool. */
        RESERVED,
        /** Heap that the pool {@linkplain HeapLoan lends} to a feature. */
        LOAN,
        /** The most that one consumer may take from the pool. Its limit shrinks while the others use the memory. */
        POOLED,
        /** A cache with soft references, which the collector clears when it needs the memory. */
        SOFT,
        /** A limit on stored data or on short-lived objects, for which no heap is set aside. */
        CEILING,
        /** Direct memory that is always set aside. */
        DIRECT
    }

    /**
     * A fraction of the total, within bounds.
     *
     * @param extraPercent the amount by which large messages may exceed the budget
     */
    public record Size(int numerator, int denominator, long minBytes, long maxBytes, int extraPercent) {
        Size atLeastMib(long mib) {
            return new Size(numerator, denominator, mib << 20, maxBytes, extraPercent);
        }

        Size atMostMib(long mib) {
            return new Size(numerator, denominator, minBytes, mib << 20, extraPercent);
        }

        Size plusPercent(int percent) {
            return new Size(numerator, denominator, minBytes, maxBytes, percent);
        }

        /** Replaces the fraction, and keeps the bounds. */
        public Size withPercent(int percent) {
            return new Size(percent, 100, minBytes, maxBytes, extraPercent);
        }

        public long of(long totalBytes) {
            return Math.max(minBytes, Math.min(maxBytes, totalBytes / denominator * numerator));
        }
    }

    private final Kind kind;
    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // a record of numbers
    private final Size size;

    MemoryShare(Kind kind, String description, Size size) {
        this.kind = kind;
        this.description = description;
        this.size = size;
    }

    private static Size percent(int percent) {
        return fraction(percent, 100);
    }

    private static Size fraction(int numerator, int denominator) {
        return new Size(numerator, denominator, 0, Long.MAX_VALUE, 0);
    }

    /** Returns the JVM's heap limit. Only {@code MemoryPlan} may use it. */
    public static long heapBytes() {
        return Math.min(1L << 40, Runtime.getRuntime().maxMemory());
    }

    /** Returns the JVM's direct memory limit. Only {@code MemoryPlan} may use it. */
    public static long directBytes() {
        return PlatformDependent.maxDirectMemory();
    }

    /** Returns the size of the share in this JVM. For a share that has a setting, use the node's {@code MemoryPlan}. */
    public long bytes() {
        return size.of(kind == DIRECT ? directBytes() : heapBytes());
    }

    /** Returns the share as the default of a setting in percent. */
    public String defaultPercent() {
        return Integer.toString(100 * size.numerator() / size.denominator());
    }

    public Kind kind() {
        return kind;
    }

    public String description() {
        return description;
    }

    public Size size() {
        return size;
    }
}
