package io.braid.controller.balance;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** A broker's disks and replicas, and the writes since its previous report. */
public record LoadReport(int brokerId, List<Disk> disks, List<Replica> replicas) {
    /** The cost of handling a record, expressed in bytes. */
    public static final int RECORD_BYTES = 32;
    /** The number of a broker's busiest shards for which it reports partitions. */
    public static final int HOT_SHARDS = 8;

    public LoadReport {
        disks = List.copyOf(disks);
        replicas = List.copyOf(replicas);
    }

    /** The volume of a log directory. Both sizes are 0 if the directory is offline. */
    public record Disk(long totalBytes, long usableBytes) {}

    /**
     * The broker's replica of a shard.
     *
     * @param disk an index into the report's disks
     * @param writes present if the broker has led the shard since its previous report
     */
    public record Replica(int shardId, int disk, long bytes, Optional<Writes> writes) {}

    public record Writes(long bytesPerSecond, long recordsPerSecond, List<HotPartition> hottest) {
        public Writes {
            hottest = List.copyOf(hottest);
        }

        /** Combines both rates into bytes per second. */
        public long load() {
            return bytesPerSecond + RECORD_BYTES * recordsPerSecond;
        }
    }

    /**
     * One of a shard's busiest partitions.
     *
     * @param load the partition's part of {@link Writes#load}
     * @param bytes the size of its records
     */
    public record HotPartition(Uuid topicId, int partition, long load, long bytes) {}
}
