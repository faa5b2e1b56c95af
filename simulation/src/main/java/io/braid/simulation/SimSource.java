package io.braid.simulation;

import io.braid.broker.mirror.sync.SourceOffset;
import io.braid.broker.mirror.sync.SourceTopic;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.EndOfTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;

/**
 * The Kafka cluster that a link copies, together with its clients. It runs on a client's machine, so the network's
 * faults apply to it. Its producers have the ids of local producers, and its leader epochs are far above the local ones.
 */
final class SimSource extends SimProcess {
    static final String PREFIX = SimCluster.TOPIC + ".";

    /** A topic in the view. It was compacted before the run, and retention moves its log start offsets. */
    static final String STREAM = PREFIX + "eu";

    /** Like {@link #STREAM}, but created during the run. */
    static final String LATE = PREFIX + "us";

    /** A topic that both clusters compact. */
    static final String TABLE = "stock";

    static final List<String> NAMES = List.of(STREAM, LATE, TABLE);
    static final String GROUP = "billing";

    private static final int FIRST_EPOCH = 500;
    private static final int MAX_PARTITIONS = 3;
    private static final long TIMEOUT_MS = 2_500;

    /** One incarnation of a topic. */
    static final class Topic {
        final String name;
        final Uuid id;
        final List<SourceLog> partitions = new ArrayList<>();

        /** The offsets of {@link #GROUP}, by partition. */
        final Map<Integer, Long> committed = new TreeMap<>();

        private Topic(String name, Uuid id) {
            this.name = name;
            this.id = id;
        }
    }

    private final SimCluster cluster;
    private final SeededRandom chance;

    /** Whether the source has topic ids and reports diverging epochs in fetch responses, as from Kafka 2.8. */
    private final boolean recent;

    private final boolean losesData;

    /** Whether retention deletes records, rather than an application. */
    private final boolean expires;

    private final long paceMs;
    private final Map<String, Topic> topics = new TreeMap<>();

    /** Every batch that was ever written, by its timestamp, which is unique. */
    private final Map<Long, SourceBatch> written = new HashMap<>();

    private final List<Long> idempotentIds;

    /** The first id of the first blocks that the controller assigns, and later the ids of local producers. */
    private final List<Long> transactionalIds = new ArrayList<>(List.of(0L, 1_000L));

    private final Set<String> abandoned = new HashSet<>();
    private final Set<String> damaged = new HashSet<>();
    private long timestampMs;
    private long downUntilUs;

    SimSource(SimCluster cluster, int machine) {
        super(machine, cluster.timeline, cluster.clock(machine), cluster.trace);
        this.cluster = cluster;
        this.chance = cluster.chance.split();
        this.recent = chance.percent(70);
        this.losesData = chance.percent(50);
        this.expires = chance.percent(50);
        this.paceMs = chance.between(100, 600);
        this.idempotentIds = List.of(cluster.nextProducerId(), cluster.nextProducerId());
        writeHistory(create(STREAM, 2));
        writeHistory(create(TABLE, 1));
    }

    private Topic create(String name, int partitions) {
        Topic topic = new Topic(name, chance.uuid());
        for (int i = 0; i < partitions; i++) {
            topic.partitions.add(new SourceLog(FIRST_EPOCH + chance.below(3)));
        }
        topics.put(name, topic);
        return topic;
    }

    private void writeHistory(Topic topic) {
        for (SourceLog log : topic.partitions) {
            for (int i = chance.below(14); i > 0; i--) {
                write(log);
            }
            // The fetcher expects a gap at the end only in a topic that is still compacted.
            long limit = topic.name.equals(TABLE) ? log.end() : log.end() - 1;
            log.compact(Math.min(limit, chance.between(log.end() / 2, log.end())), true, chance);
            if (topic.name.equals(STREAM) && chance.percent(40)) {
                log.deleteBelow(chance.between(0, log.end() + 3));
            }
        }
    }

    void start() {
        after(chance.between(1, paceMs), () -> {
            if (cluster.writing()) {
                act(chance.pick(List.of(STREAM, STREAM, LATE, TABLE)));
            }
            start();
        });
    }

    private void act(String name) {
        Topic topic = topics.get(name);
        if (abandoned.contains(name)) {
            return;
        }
        if (topic == null) {
            if (chance.percent(40)) {
                trace.log("the source creates %s", name);
                SourceLog log = create(name, 1).partitions.get(0);
                for (int i = chance.below(8); i > 0; i--) {
                    write(log);
                }
            }
            return;
        }
        int partition = chance.below(topic.partitions.size());
        SourceLog log = topic.partitions.get(partition);
        switch (chance.below(24)) {
            case 0, 1 -> clean(topic, log);
            case 2 -> log.elect(0);
            case 3 -> loseData(topic, log);
            case 4 -> disrupt(topic);
            case 5, 6, 7, 8 -> topic.committed.put(partition, chance.between(log.logStart(), log.end()));
            default -> write(log);
        }
        trace.log("the source has %s-%d at %s", name, partition, log);
        log.announceChange();
    }

    private void write(SourceLog log) {
        timestampMs = Math.max(timestampMs + 1, clock.wallMs());
        int records = (int) chance.between(1, 3);
        List<Long> open = List.copyOf(log.openTransactions().keySet());
        if (!open.isEmpty() && chance.percent(50)) {
            endTransaction(log, chance.pick(open));
        } else if (chance.percent(40)) {
            long id = chance.pick(transactionalIds);
            int sequence = log.nextSequence(id, records);
            append(log, SimBatches.build(id, epochOf(id), sequence, records, timestampMs, written.size()));
        } else {
            long id = chance.pick(idempotentIds);
            append(log, SimBatches.build(id, log.nextSequence(id, records), records, timestampMs));
        }
    }

    /** Returns an epoch below or above those of the local producer with the same id. */
    private static short epochOf(long producerId) {
        return (short) (producerId / 1_000 % 2 == 0 ? 0 : 900);
    }

    private void endTransaction(SourceLog log, long producerId) {
        append(log, EndOfTransaction.of(producerId, epochOf(producerId), chance.percent(60), 0, ++timestampMs));
    }

    private void append(SourceLog log, ByteBuffer bytes) {
        written.put(BatchHeader.maxTimestamp(bytes, 0), log.append(SimBatches.copy(bytes)));
    }

    private void clean(Topic topic, SourceLog log) {
        long below = chance.between(log.logStart(), log.end());
        if (topic.name.equals(TABLE)) {
            log.compact(below, false, chance);
        } else {
            log.deleteBelow(below);
        }
    }

    /** Holds an unclean election, or deletes a topic. Producers may soon fill the same offsets again. */
    private void loseData(Topic topic, SourceLog log) {
        if (!losesData) {
            return;
        }
        damaged.add(topic.name);
        if (chance.percent(60)) {
            trace.log("the source truncates a partition of %s", topic.name);
            log.elect((int) chance.between(1, 3));
            for (int i = chance.below(5); i > 0; i--) {
                write(log);
            }
        } else {
            trace.log("the source deletes %s", topic.name);
            topics.remove(topic.name);
        }
    }

    private void disrupt(Topic topic) {
        if (topic.partitions.size() < MAX_PARTITIONS && !topic.name.equals(TABLE) && chance.percent(50)) {
            topic.partitions.add(new SourceLog(FIRST_EPOCH));
        } else {
            fail(chance.between(100, 2_500));
        }
    }

    /** Lets the source's producers use the id of a local transactional producer. */
    void onLocalProducer(long producerId) {
        if (!transactionalIds.contains(producerId)) {
            transactionalIds.add(producerId);
        }
    }

    /** Stops a topic's clients. Their transactions end. */
    void abandon(String name) {
        abandoned.add(name);
        for (SourceLog log : topic(name).map(topic -> topic.partitions).orElse(List.of())) {
            log.openTransactions().keySet().forEach(producerId -> endTransaction(log, producerId));
            log.announceChange();
        }
    }

    /** Whether a topic has ever been truncated or deleted. */
    boolean damaged(String name) {
        return damaged.contains(name);
    }

    boolean recent() {
        return recent;
    }

    List<Long> idempotentIds() {
        return idempotentIds;
    }

    Optional<Topic> topic(String name) {
        return Optional.ofNullable(topics.get(name));
    }

    Optional<SourceLog> log(String name, int partition) {
        return topic(name)
                .filter(topic -> partition < topic.partitions.size())
                .map(topic -> topic.partitions.get(partition));
    }

    /** Returns the batch that a copy stems from. */
    Optional<SourceBatch> original(ByteBuffer copy) {
        return Optional.ofNullable(written.get(BatchHeader.maxTimestamp(copy, 0)));
    }

    // ---- requests

    /** Sends a request to the source, and calls one of the two callbacks once. */
    <A> void call(
            SimProcess from, BiConsumer<SimSource, Consumer<A>> handler, Consumer<A> onResponse, Runnable onFailure) {
        cluster.network.call(
                from,
                machine(),
                () -> timeline.nowUs() < downUntilUs && !cluster.healed() ? null : this,
                handler,
                TIMEOUT_MS,
                onResponse,
                onFailure);
    }

    /** Rejects all requests for some time. */
    void fail(long ms) {
        downUntilUs = timeline.nowUs() + ms * 1000;
    }

    SourceTopic describe(String name) {
        Map<String, String> settings = Map.of(
                "cleanup.policy", name.equals(TABLE) ? "compact" : "delete",
                "retention.ms", expires ? "86400000" : "-1",
                "min.insync.replicas", Integer.toString(cluster.settings.minInSync()));
        return topic(name)
                .map(topic -> new SourceTopic(
                        name,
                        recent ? topic.id : Uuid.ZERO_UUID,
                        topic.partitions.size(),
                        Optional.of(new SourceTopic.Settings(settings, Map.of()))))
                .orElse(SourceTopic.missing(name));
    }

    List<SourceOffset> offsets() {
        List<SourceOffset> offsets = new ArrayList<>();
        topics.forEach((name, topic) -> topic.committed.forEach(
                (partition, offset) -> offsets.add(new SourceOffset(name, partition, offset, ""))));
        return offsets;
    }
}
