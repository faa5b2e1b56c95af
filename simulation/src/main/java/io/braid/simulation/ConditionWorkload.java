package io.braid.simulation;

import io.braid.controller.MetadataVersion;
import io.braid.protocol.AppendCondition;
import io.braid.protocol.records.BatchHeader;
import io.braid.simulation.ClientMessages.Produce;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends conditional appends, which require a given log end offset, in competition with all other producers. Each
 * record's value is the offset that its batch expects.
 */
final class ConditionWorkload implements Workload {
    private static final String INVARIANT = "append conditions hold";
    private static final int MAX_CONFLICTS = 3;

    private final SimCluster cluster;
    /** By producer id: the expected offsets that were rejected. Each producer appends at most one batch. */
    private final Map<Long, Set<Long>> rejected = new HashMap<>();
    /** By producer id: the offset of its batch. */
    private final Map<Long, Long> appended = new HashMap<>();

    private final Map<SimClient, Partition> writing = new LinkedHashMap<>();

    ConditionWorkload(SimCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void start() {
        cluster.clients().forEach(client -> client.repeat(300, 2_500, () -> begin(client)));
    }

    private void begin(SimClient client) {
        List<Partition> writable = cluster.writable(client);
        if (!writable.isEmpty()
                && !writing.containsKey(client)
                && client.image().metadataVersion() >= MetadataVersion.PREFIXES) {
            long producerId = cluster.nextProducerId();
            rejected.put(producerId, new HashSet<>());
            writing.put(client, cluster.chance.pick(writable));
            send(client, producerId, 0);
        }
    }

    private void send(SimClient client, long producerId, long expected) {
        Partition partition = writing.get(client);
        int leader = client.route(partition).leader();
        Runnable retry = () -> {
            client.refresh();
            client.after(cluster.chance.between(50, 300), () -> send(client, producerId, expected));
        };
        if (client.image().topic(partition.topicId()).isEmpty()
                || cluster.oracle.shardOf(partition).lost()
                || rejected.get(producerId).size() == MAX_CONFLICTS) {
            writing.remove(client);
        } else if (leader < 0) {
            retry.run();
        } else {
            ByteBuffer batch = SimBatches.single(producerId, client.clock.wallMs(), (int) expected);
            client.produce(
                    leader,
                    new Produce(partition, batch, Optional.empty(), OptionalLong.of(expected)),
                    response -> {
                        client.learn(partition, response.hint());
                        if (response.error() == Errors.NONE) {
                            cluster.tally.count("conditions met");
                            cluster.oracle.onAcknowledged(partition, producerId, 0, response.baseOffset());
                            writing.remove(client);
                        } else if (response.error() == AppendCondition.CONFLICT) {
                            onRejected(partition, producerId, expected, response.baseOffset());
                            send(client, producerId, response.baseOffset());
                        } else {
                            retry.run();
                        }
                    },
                    retry);
        }
    }

    private void onRejected(Partition partition, long producerId, long expected, long end) {
        cluster.tally.count("conditions rejected");
        rejected.get(producerId).add(expected);
        ShardOracle shard = cluster.oracle.shardOf(partition);
        if (shard.knowsAllBatches(partition, producerId)
                && (end == expected || end > shard.nextOffset(partition) || appended.containsKey(producerId))) {
            throw Oracle.violation(
                    INVARIANT,
                    "%s rejected offset %d of producer %d and reported end %d; the committed end is %d, and the batch is at %s",
                    partition,
                    expected,
                    producerId,
                    end,
                    shard.nextOffset(partition),
                    appended.get(producerId));
        }
    }

    @Override
    public void onCommitted(int shardId, LogEntry entry) {
        long producerId = entry.isBatch() ? BatchHeader.producerId(entry.payload(), 0) : -1;
        if (!rejected.containsKey(producerId) || cluster.oracle.moves().isMoved(entry)) {
            return;
        }
        appended.put(producerId, entry.offset());
        long expected = SimBatches.firstValue(entry.payload());
        if (entry.offset() != expected || rejected.get(producerId).contains(expected)) {
            throw Oracle.violation(
                    INVARIANT,
                    "%s expected offset %d; the rejected offsets were %s",
                    entry,
                    expected,
                    rejected.get(producerId));
        }
    }

    @Override
    public List<String> missing() {
        return writing.values().stream()
                .map(partition -> "the result of a conditional append to " + partition)
                .toList();
    }
}
