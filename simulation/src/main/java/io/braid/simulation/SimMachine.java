package io.braid.simulation;

import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * A machine that runs a broker, a controller or both. Holds the clock and the state that survives a process crash or
 * power failure.
 */
final class SimMachine {
    final int number;
    final SimClock clock;
    final ControllerDisk controllerDisk = new ControllerDisk();
    /** The broker's logs by shard id. */
    private final Map<Integer, ShardDisk> shards = new TreeMap<>();

    private final Map<Integer, SimSnapshotCopy.Partial> copies = new TreeMap<>();

    private String bootId;
    private Uuid directoryId;
    /** Broker epoch in the clean-shutdown marker, or -1. */
    private long cleanShutdownEpoch = -1;

    SimMachine(int number, SimClock clock, SeededRandom chance) {
        this.number = number;
        this.clock = clock;
        this.bootId = chance.uuid().toString();
        this.directoryId = chance.uuid();
    }

    String bootId() {
        return bootId;
    }

    Uuid directoryId() {
        return directoryId;
    }

    /** Returns the log of a shard, creating an empty one if necessary. */
    ShardDisk disk(int shardId) {
        return shards.computeIfAbsent(shardId, id -> new ShardDisk());
    }

    /** Deletes a shard's files. Returns false if its log was absent or empty. */
    boolean dropDisk(int shardId) {
        copies.remove(shardId);
        ShardDisk dropped = shards.remove(shardId);
        return dropped != null && dropped.size() > 0;
    }

    /** Returns the partially copied snapshot, or null if there is none. */
    SimSnapshotCopy.Partial partialCopy(int shardId) {
        return copies.get(shardId);
    }

    void partialCopy(int shardId, SimSnapshotCopy.Partial partial) {
        if (partial == null) {
            copies.remove(shardId);
        } else {
            copies.put(shardId, partial);
        }
    }

    /** Writes the clean-shutdown marker. */
    void markClean(long brokerEpoch) {
        cleanShutdownEpoch = brokerEpoch;
    }

    /** Reads and removes the clean-shutdown marker at broker startup. */
    long takeCleanMark() {
        long epoch = cleanShutdownEpoch;
        cleanShutdownEpoch = -1;
        return epoch;
    }

    /** Simulates a power failure, which may lose unsynced writes. */
    void losePower(String newBootId, SeededRandom unforced) {
        bootId = newBootId;
        shards.values().forEach(disk -> disk.losePower(unforced));
    }

    /** Replaces the broker's disk with an empty one. */
    void wipe(SeededRandom chance) {
        directoryId = chance.uuid();
        cleanShutdownEpoch = -1;
        shards.clear();
        copies.clear();
    }
}
