package io.braid.broker.metrics;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Gauges whose values come from the broker's components. A gauge is 0 until a component binds its source. The scraping
 * thread calls the sources, so they must be cheap and thread-safe and must not throw.
 */
public final class NodeGauges {

    /** A gauge with one value per node. */
    public enum Level {
        HEAP_POOL_USED(Metric.HEAP_POOL_USED),
        HEAP_POOL_LIMIT(Metric.HEAP_POOL_LIMIT),
        CONNECTIONS_LIMIT(Metric.CONNECTIONS_LIMIT),
        REQUEST_BYTES_HELD(Metric.REQUEST_BYTES_HELD),
        LOG_BYTES(Metric.LOG_BYTES),
        SHARDS(Metric.SHARDS),
        SHARDS_LED(Metric.SHARDS_LED),
        SHARDS_RECOVERING(Metric.SHARDS_RECOVERING),
        PARTITIONS(Metric.PARTITIONS),
        PARTITION_HEAP_BYTES(Metric.PARTITION_HEAP),
        OPEN_TRANSACTIONS(Metric.OPEN_TRANSACTIONS),
        RECORDS_HELD_BACK(Metric.RECORDS_HELD_BACK),
        READER_QUEUE(Metric.READER_QUEUE),
        FETCH_SESSIONS(Metric.FETCH_SESSIONS),
        FETCH_SESSION_BYTES(Metric.FETCH_SESSION_BYTES),
        FETCH_BYTES_HELD(Metric.FETCH_BYTES_HELD),
        GATEWAY_BYTES_HELD(Metric.GATEWAY_BYTES_HELD),
        EVENT_STREAMS(Metric.EVENT_STREAMS),
        STREAM_CONNECTIONS(Metric.STREAM_CONNECTIONS),
        STREAM_MEMORY_USED(Metric.STREAM_MEMORY_USED),
        STREAM_MEMORY_LIMIT(Metric.STREAM_MEMORY_LIMIT),
        METADATA_VERSION(Metric.METADATA_VERSION),
        TOPICS(Metric.TOPICS),
        CLUSTER_BROKERS(Metric.CLUSTER_BROKERS),
        CLUSTER_BROKERS_FENCED(Metric.CLUSTER_BROKERS_FENCED),
        CLUSTER_SHARDS(Metric.CLUSTER_SHARDS),
        CLUSTER_SHARDS_OFFLINE(Metric.CLUSTER_SHARDS_OFFLINE),
        CLUSTER_SHARDS_UNDER_REPLICATED(Metric.CLUSTER_SHARDS_UNDER_REPLICATED),
        QUORUM_LEADER(Metric.QUORUM_LEADER),
        QUORUM_TERM(Metric.QUORUM_TERM),
        QUORUM_COMMIT_INDEX(Metric.QUORUM_COMMIT_INDEX);

        private final Metric metric;

        Level(Metric metric) {
            this.metric = metric;
        }
    }

    /** A gauge with one value per thread, listener, kind of waiting request or log directory. */
    public enum Labeled {
        SHARD_THREAD_QUEUE(Metric.SHARD_QUEUE),
        EVENT_LOOP_QUEUE(Metric.EVENT_LOOP_QUEUE),
        HANDSHAKES_WAITING(Metric.HANDSHAKES_WAITING),
        PURGATORY(Metric.PURGATORY),
        SECURITY_GAPS(Metric.SECURITY_GAPS),
        DISK_FREE(Metric.DISK_FREE),
        DISK_SLOW(Metric.DISK_SLOW),
        DISK_SIZE(Metric.DISK_SIZE);

        private final Metric metric;

        Labeled(Metric metric) {
            this.metric = metric;
        }
    }

    private final Meters meters;
    private final Map<Level, LongSupplier> sources = new EnumMap<>(Level.class); // guarded by this

    NodeGauges(Meters meters) {
        this.meters = meters;
        for (Level level : Level.values()) {
            sources.put(level, () -> 0);
            meters.gauge(level.metric, () -> read(level));
        }
    }

    /** Replaces the source of a gauge. */
    public synchronized void bind(Level level, LongSupplier source) {
        sources.put(level, source);
    }

    /**
     * Adds the source for one label value, such as shard thread {@code "0"}. The first source bound to a value remains.
     */
    public void bind(Labeled depth, String name, LongSupplier source) {
        meters.gauge(depth.metric, source, name);
    }

    /** Adds the source for the remaining seconds of a key store or trust store. */
    public void bindCertificates(String listener, String setting, LongSupplier source) {
        meters.gauge(Metric.CERTIFICATE_REMAINING, source, listener, setting);
    }

    /** Adds the source for the number of fetch sessions that exceeded a setting. */
    public void bindRejectedSessions(String setting, LongSupplier source) {
        meters.counter(Metric.FETCH_SESSIONS_REJECTED, source::getAsLong, setting);
    }

    /** Adds the source for the number of reads that missed records for one cause. */
    public void bindIncompleteReads(String cause, LongSupplier source) {
        meters.counter(Metric.FETCH_INCOMPLETE, source::getAsLong, cause);
    }

    private synchronized long read(Level level) {
        return sources.get(level).getAsLong();
    }
}
