package io.braid.client.consumer;

import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/** The partitions of a share session, at one bit each. Owned by the event loop. */
final class SharePartitions {
    private final Map<Uuid, BitSet> byTopic = new LinkedHashMap<>();
    private final Map<Uuid, String> names = new HashMap<>();

    void add(Uuid topicId, String name, int partition) {
        byTopic.computeIfAbsent(topicId, id -> {
                    names.put(id, name);
                    return new BitSet();
                })
                .set(partition);
    }

    /** Keeps the topic's name, which a response may still need. */
    void remove(Uuid topicId, int partition) {
        byTopic.computeIfPresent(topicId, (id, bits) -> {
            bits.clear(partition);
            return bits.isEmpty() ? null : bits;
        });
    }

    String name(Uuid topicId) {
        return names.get(topicId);
    }

    boolean isEmpty() {
        return byTopic.isEmpty();
    }

    /** Returns the first partitions of each topic that the other set lacks. */
    Map<Uuid, List<Integer>> minus(SharePartitions other, int maxPerTopic) {
        Map<Uuid, List<Integer>> difference = new LinkedHashMap<>();
        byTopic.forEach((id, bits) -> {
            BitSet rest = (BitSet) bits.clone();
            rest.andNot(other.byTopic.getOrDefault(id, new BitSet()));
            if (!rest.isEmpty()) {
                difference.put(id, rest.stream().limit(maxPerTopic).boxed().toList());
            }
        });
        return difference;
    }
}
