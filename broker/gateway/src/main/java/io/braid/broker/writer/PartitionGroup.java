package io.braid.broker.writer;

import io.braid.broker.data.WriteResult;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.records.CommandId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * The keys of an atomic append that form one batch.
 *
 * @param keys their indexes in the request
 * @param shape identifies the written keys among those of the request, regardless of the keys that are only read
 */
record PartitionGroup(TopicImage topic, int partition, List<Integer> keys, int shape) {
    private static final int GOLDEN_RATIO = 0x9E3779B9;

    /** The order in which all appends take their keys while they wait for others. */
    private static final Comparator<PartitionGroup> LOCK_ORDER = Comparator.comparing(
                    (PartitionGroup group) -> group.topic.id())
            .thenComparingInt(PartitionGroup::partition);

    /** Groups the written keys of the topics for which there is a placement. */
    static List<PartitionGroup> of(List<KeyWrite> request, Function<TopicImage, Optional<KeyPlacement>> placements) {
        Map<PartitionGroup, PartitionGroup> groups = new TreeMap<>(LOCK_ORDER);
        int written = 0;
        for (int i = 0; i < request.size(); i++) {
            KeyWrite key = request.get(i);
            written += key.records().isEmpty() ? 0 : 1;
            Optional<KeyPlacement> placement = placements.apply(key.topic());
            if (!key.records().isEmpty() && placement.isPresent()) {
                PartitionGroup alone =
                        new PartitionGroup(key.topic(), key.partitionIn(placement.get()), List.of(i), written);
                groups.merge(alone, alone, PartitionGroup::join);
            }
        }
        return List.copyOf(groups.values());
    }

    private PartitionGroup join(PartitionGroup next) {
        List<Integer> both = new ArrayList<>(keys);
        both.addAll(next.keys);
        return new PartitionGroup(topic, partition, both, shape * GOLDEN_RATIO + next.shape);
    }

    boolean isHomeOf(KeyWrite key) {
        return topic.id().equals(key.topic().id()) && partition == key.partitionIn(topic.keyPlacement());
    }

    /** Includes the shape in the digest, so that a retry never takes offsets from a batch with other keys. */
    CommandId idIn(CommandId command) {
        return command.with(command.digest() ^ shape);
    }

    Append append(List<KeyWrite> request) {
        List<SimpleRecord> records = new ArrayList<>();
        keys.forEach(index -> records.addAll(request.get(index).records()));
        return Append.of(topic, partition, records);
    }

    /** Divides the offsets of a stored batch among its keys. */
    void addTo(Map<Integer, KeysAppended.Stored> stored, List<KeyWrite> request, WriteResult batch) {
        long offset = batch.baseOffset();
        for (int index : keys) {
            stored.put(index, new KeysAppended.Stored(partition, offset, batch));
            offset += request.get(index).records().size();
        }
    }

    /** Returns the exception for a batch that was rejected. */
    static ApiException failure(TopicImage topic, int partition, WriteResult result) {
        if (result.stream().isPresent()) {
            return Errors.POLICY_VIOLATION.exception(
                    "stream " + topic.name() + " is closed or has expired; write to another topic");
        }
        return result.error()
                .exception("partition " + partition + " of " + topic.name() + ": "
                        + Objects.requireNonNullElse(
                                result.message(), result.error().message()));
    }
}
