package io.braid.perf.fleet;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.GroupMember;
import io.braid.perf.measure.load.LoadTopics;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** A consumer group with one of Braid's consumers, which counts the fleet's records. Thread-safe. */
final class FleetGroup implements AutoCloseable {
    private static final long POLL_MS = 50;

    final AtomicLong received = new AtomicLong();
    private final GroupMember member;

    /** @param subscription the names of the topics, or one pattern */
    FleetGroup(Brokers brokers, String name, LoadTopics topics, List<String> subscription) {
        int[] nextOffsets = new int[topics.partitions()];
        member = new GroupMember(ClientKind.BRAID, brokers, name, subscription, (topic, partition, offset, value) -> {
            int index = topics.indexOf(topic, partition);
            if (offset >= nextOffsets[index]) { // A member that rejoins can receive records again.
                nextOffsets[index] = Math.toIntExact(offset + 1);
                received.incrementAndGet();
            }
        });
    }

    /** Waits until the group has received this many distinct records, and publishes their count meanwhile. */
    void await(long records, AtomicLong progress) throws InterruptedException {
        while (received.get() < records) {
            member.throwIfFailed();
            progress.set(received.get());
            Thread.sleep(POLL_MS);
        }
    }

    @Override
    public void close() {
        member.close();
    }
}
