package io.braid.client.consumer;

import io.braid.protocol.scan.Matches;
import io.braid.protocol.scan.NamedPartition;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines the topic that an offset belongs to. The application names partitions, and a name can pass to a re-created
 * topic between the delivery of a record and its commit. Guarded by the {@link Fetcher}'s lock.
 */
final class TopicIds {
    private static final Logger log = LoggerFactory.getLogger(TopicIds.class);

    /** At about 250 bytes each, this many topics use 3% of the heap. */
    private static final long MAX_DELIVERED_TOPICS = Runtime.getRuntime().maxMemory() / 8192;

    /** The partitions that have delivered records, except those of {@linkplain AssignedTopic#pinned pinned} topics. */
    final KnownPartitions delivered = new KnownPartitions(MAX_DELIVERED_TOPICS);

    /** The partitions of a scanned pattern that the listener has seen as assigned. */
    final KnownPartitions announced = new KnownPartitions(Long.MAX_VALUE);

    /** Whether the consumer has a group without automatic commits. */
    BooleanSupplier commitsManually = () -> false;

    /** Whether the application has committed its own offsets, possibly in addition to automatic commits. */
    private boolean hasCommittedOffsets;

    private final AssignedTopics assigned;
    private final Scans scans;
    private long version;
    private boolean warnedOfNames;

    TopicIds(AssignedTopics assigned, Scans scans) {
        this.assigned = assigned;
        this.scans = scans;
    }

    void onVersion(long seen) {
        version = Math.max(version, seen);
    }

    /** Returns a metadata version by which every topic that this consumer has read had been created. */
    long version() {
        return scans.pattern() == null ? version : Math.max(version, scans.pattern().version);
    }

    /** Returns the id of the topic that the consumer reads under a name, or zero if it is unknown. */
    Uuid of(String name) {
        if (scans.pattern() != null) {
            return scans.pattern().keys.idOf(name);
        }
        AssignedTopic topic = assigned.named(name);
        return topic == null ? Uuid.ZERO_UUID : topic.id;
    }

    /** Returns the known ids of the topics of some partitions. */
    Map<String, Uuid> of(Collection<TopicPartition> partitions) {
        Map<String, Uuid> ids = new HashMap<>();
        partitions.forEach(partition -> ids.computeIfAbsent(partition.topic(), this::of));
        ids.values().removeIf(Uuid.ZERO_UUID::equals);
        return ids;
    }

    /** Converts ids for a commit, which needs one partition of each topic. */
    Matches forCommit(Map<String, Uuid> ids) {
        return new Matches(
                version(),
                ids.entrySet().stream()
                        .map(id -> new NamedPartition(id.getKey(), id.getValue(), 0))
                        .toList());
    }

    void onDelivery(AssignedPartition row) {
        AssignedTopic topic = row.topic;
        // A scanned pattern has no other state per topic, so it records deliveries only if the application needs them.
        boolean needed = scans.pattern() == null || hasCommittedOffsets || commitsManually.getAsBoolean();
        if (!topic.pinned && needed && !topic.id.equals(Uuid.ZERO_UUID)) {
            delivered.add(
                    topic.name,
                    topic.id,
                    row.partition,
                    row.scanned instanceof ScannedPattern pattern ? pattern.keys.versionOf(topic.name) : version);
        }
    }

    /** Records that the application has set or read a position, so that its next offset belongs to the current topic. */
    void onPositioned(TopicPartition name) {
        if (isDeleted(name)) {
            delivered.remove(name.topic(), name.partition());
        }
    }

    private boolean isDeleted(TopicPartition name) {
        AssignedTopic topic = assigned.named(name.topic());
        return (topic == null || !topic.pinned) && delivered.isDeleted(name, of(name.topic()));
    }

    /** Returns the application's offsets without those of deleted topics, and makes {@link #of} know the other topics. */
    Map<TopicPartition, OffsetAndMetadata> resolve(Map<TopicPartition, OffsetAndMetadata> offsets) {
        hasCommittedOffsets = true;
        if (delivered.isEmpty()) {
            warnOfNames(offsets.keySet());
            return offsets;
        }
        delivered.reserve(offsets.size());
        Map<TopicPartition, OffsetAndMetadata> live = new HashMap<>(offsets);
        live.keySet().removeIf(this::isDeleted);
        live.keySet().forEach(this::restoreKey);
        warnOfNames(live.keySet());
        return Collections.unmodifiableMap(live);
    }

    private void warnOfNames(Collection<TopicPartition> partitions) {
        if (scans.pattern() == null || warnedOfNames) {
            return;
        }
        for (TopicPartition partition : partitions) {
            if (of(partition.topic()).equals(Uuid.ZERO_UUID)) {
                warnedOfNames = true;
                log.warn(
                        "the consumer does not remember reading this topic, so your offset would also apply to a"
                                + " re-created one; use commit() without offsets topic={}",
                        partition.topic());
                return;
            }
        }
    }

    /** Gives a pattern the id of a delivered partition whose key it has released. */
    void restoreKey(TopicPartition name) {
        ScannedPattern pattern = scans.pattern();
        if (pattern != null && name.partition() >= 0 && of(name.topic()).equals(Uuid.ZERO_UUID)) {
            Matches known = delivered.find(name);
            if (!known.partitions().isEmpty()) {
                pattern.keyOf(known, 0);
            }
        }
    }

    /** Returns whether the application knows a name as another topic than the one with this id, which is zero for none. */
    boolean differs(String name, Uuid id) {
        return delivered.differs(name, id) || announced.differs(name, id);
    }
}
