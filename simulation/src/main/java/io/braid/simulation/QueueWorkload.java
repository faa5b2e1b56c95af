package io.braid.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.broker.config.QueueOrdering;
import io.braid.broker.config.QueueSettings;
import io.braid.broker.share.QueueStateTopic;
import io.braid.broker.share.ShareVersion;
import io.braid.controller.NewTopic;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.message.ShareExtensions;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Runs a share group on the production {@code QueueService}. The seed selects its settings, and whether it reads the view or
 * the shared topics and a topic with delay headers. {@link QueueOracle} checks the deliveries and dead letters.
 */
final class QueueWorkload implements Workload {
    static final String GROUP = "workers";
    static final String DEAD_LETTER_TOPIC = "dlq.workers";
    static final String MALFORMED_DELAY = "soon";
    private static final String JOBS = "jobs";
    private static final List<String> TOPICS = List.of(SimCluster.TOPIC, JOBS, CompactionWorkload.TOPIC);
    private static final long MAX_DELAY_MS = 3_000;

    private final SimCluster cluster;
    private final boolean readsView;
    private final QueueSettings settings;
    private final QueueOracle oracle;
    private final Partition jobs;
    private final Map<SimBroker, SimQueues> services = new LinkedHashMap<>();

    QueueWorkload(SimCluster cluster) {
        this.cluster = cluster;
        this.readsView = cluster.settings.has(Feature.VIEWS) && cluster.chance.percent(35);
        this.settings = draw(cluster.chance);
        this.oracle = new QueueOracle(cluster, settings, new QueuedRecords(cluster, settings, readsView));
        this.jobs = new Partition(cluster.chance.uuid(), 0);
    }

    private static QueueSettings draw(SeededRandom chance) {
        int maxLocks = chance.percent(30) ? 4 : 100;
        return new QueueSettings(
                (int) chance.between(300, 1_000),
                (int) chance.between(2, 4),
                maxLocks,
                maxLocks / 2,
                true,
                chance.percent(80) ? QueueSettings.EARLIEST : QueueSettings.LATEST,
                chance.percent(70),
                chance.pick(List.of(QueueOrdering.AUTO, QueueOrdering.NONE, QueueOrdering.KEY, QueueOrdering.KEY)),
                chance.percent(75),
                chance.percent(60) ? new QueueSettings.Backoff(200, 600, 2, 0.2) : QueueSettings.Backoff.NONE,
                new QueueSettings.DeadLetters(DEAD_LETTER_TOPIC, chance.percent(50)));
    }

    /** Returns whether the group reads a topic, directly or through the view. */
    static boolean consumes(String topic, boolean throughView) {
        return throughView
                ? topic.startsWith(SimCluster.TOPIC)
                : TOPICS.contains(topic) || topic.startsWith(TopicWorkload.PREFIX);
    }

    @Override
    public void start() {
        cluster.trace.log("queues: view=%s %s", readsView, settings);
        for (SimClient client : cluster.clients()) {
            cluster.brokerIds().forEach(id -> new ModelWorker(cluster, this, client, id).pollLater());
        }
        SimClient client = cluster.clients().get(0);
        if (!readsView) {
            new ModelProducer(cluster, client, cluster.nextProducerId(), jobs, this::delayedBatch).start();
        }
        if (cluster.chance.percent(50)) {
            client.repeat(500, 3_000, () -> redrive(client));
        }
        createStateTopic();
    }

    @Override
    public List<NewTopic> topics() {
        return List.of(
                cluster.newTopic(jobs.topicId(), JOBS, 1, Map.of()),
                cluster.newTopic(cluster.chance.uuid(), DEAD_LETTER_TOPIC, 1, Map.of()));
    }

    @Override
    public List<Partition> writable(SimClient client) {
        return readsView ? List.of() : List.of(jobs);
    }

    private void createStateTopic() {
        ClusterImage image = cluster.oracle.newestImage();
        if (image.topic(QueueStateTopic.NAME).isPresent()) {
            return;
        }
        if (image.topic(SimCluster.TOPIC).isPresent() && ShareVersion.isEnabled(image)) {
            cluster.propose(cluster.create(List.of(cluster.internalTopic(QueueStateTopic.NAME))));
        }
        cluster.timeline.after(300_000, this::createStateTopic);
    }

    private ByteBuffer delayedBatch(long producerId, int sequence, int count, long timestampMs) {
        SimpleRecord[] records = new SimpleRecord[count];
        Arrays.setAll(
                records,
                i -> new SimpleRecord(
                        timestampMs,
                        cluster.chance.percent(30) ? null : new byte[] {(byte) cluster.chance.below(3)},
                        ByteBuffer.allocate(Integer.BYTES).putInt(sequence + i).array(),
                        new Header[] {delay(timestampMs)}));
        return MemoryRecords.withIdempotentRecords(Compression.NONE, producerId, (short) 0, sequence, records)
                .buffer();
    }

    private Header delay(long timestampMs) {
        // A leader's clock is usually ahead after a few jumps, so shorter delays would already be over.
        long delayMs = cluster.chance.between(0, MAX_DELAY_MS)
                + (cluster.settings.has(Feature.CLOCK_JUMPS) && cluster.chance.percent(70)
                        ? ClockJumps.MAX_ERROR_MS - 1_000
                        : 0);
        boolean relative = cluster.chance.percent(50);
        String value =
                cluster.chance.percent(8) ? MALFORMED_DELAY : Long.toString(relative ? delayMs : timestampMs + delayMs);
        return new RecordHeader(
                relative ? ShareExtensions.DELIVER_AFTER : ShareExtensions.DELIVER_AT, value.getBytes(UTF_8));
    }

    private void redrive(SimClient client) {
        List<Partition> partitions = subscription(client.image());
        if (partitions.isEmpty()) {
            return;
        }
        Partition partition = cluster.chance.pick(partitions);
        int leader = client.route(partition).leader();
        if (leader >= 0) {
            new SimConnection(cluster, client, leader)
                    .<Long>call(
                            (broker, respond) -> on(broker).redrive(cluster.oracle.shardIdOf(partition), respond),
                            records -> {},
                            () -> {});
        }
    }

    /** Returns the partitions that a worker with this metadata fetches. */
    List<Partition> subscription(ClusterImage image) {
        if (image.topic(QueueStateTopic.NAME).isEmpty()) {
            return List.of();
        }
        Stream<TopicImage> topics = readsView
                ? image.topic(ViewWorkload.VIEW).stream()
                : Stream.concat(
                        TOPICS.stream().flatMap(name -> image.topic(name).stream()),
                        TopicWorkload.topics(image).stream());
        return topics.flatMap(topic -> Partition.allOf(topic).stream()).toList();
    }

    SimQueues on(SimBroker broker) {
        return services.computeIfAbsent(
                broker, any -> new SimQueues(cluster, broker, cluster.bugs.queueSettings(settings), oracle));
    }

    @Override
    public void onImage(SimBroker broker, ClusterImage image) {
        on(broker).apply(image);
    }

    @Override
    public void tick(SimBroker broker) {
        on(broker).tick();
    }

    @Override
    public void onCommitted(int shardId, LogEntry entry) {
        oracle.onCommitted(shardId, entry);
        services.keySet().removeIf(broker -> !broker.alive());
        services.values().forEach(service -> service.onCommitted(shardId, entry));
    }

    @Override
    public void onMoved(int fromShardId, int toShardId) {
        oracle.onMoved(fromShardId, toShardId);
    }

    @Override
    public List<String> missing() {
        return oracle.missing();
    }
}
