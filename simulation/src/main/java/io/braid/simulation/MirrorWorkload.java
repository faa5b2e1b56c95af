package io.braid.simulation;

import io.braid.broker.config.DynamicConfigs;
import io.braid.broker.config.TopicConfigs;
import io.braid.broker.mirror.fetch.CopyRules;
import io.braid.controller.Command;
import io.braid.controller.NewTopic;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.MirrorLink;
import io.braid.image.MirrorState;
import io.braid.image.Promotion;
import io.braid.image.TopicImage;
import io.braid.log.entry.EntryType;
import io.braid.protocol.records.BatchHeader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * Mirrors the topics of a {@link SimSource}, which a {@link MirrorOperator} promotes. Consumers read the copies, and
 * after a promotion, producers with the ids of the source's producers write to them and the source's group resumes.
 * {@link CopyOracle} checks each partition.
 */
final class MirrorWorkload implements Workload {
    static final TopicConfigs CONFIGS = new TopicConfigs(SimTransactions.CONFIG);

    /** The parts of the link in one broker process. */
    private record Node(SimLinkDriver driver, Map<Partition, SimFetcher> fetchers) {}

    private final SimCluster cluster;
    private final SimSource source;
    private final MirrorOperator operator;
    private final Set<Uuid> promoted = new HashSet<>();

    /** With all features, only half of the runs have a link, because its events leave fewer for the other features. */
    private final boolean active;

    private final Map<Long, Node> nodes = new TreeMap<>();
    private final Map<Partition, CopyOracle> oracles = new HashMap<>();
    private final List<PipelinedProducer> producers = new ArrayList<>();
    private final List<ModelConsumer> consumers = new ArrayList<>();
    private final List<CompactedConsumer> tableConsumers = new ArrayList<>();
    private final List<ResumedGroup> groups = new ArrayList<>();

    MirrorWorkload(SimCluster cluster) {
        this.cluster = cluster;
        this.source = new SimSource(cluster, cluster.settings.firstClient());
        this.operator = new MirrorOperator(cluster, source);
        this.active = !cluster.settings.features().equals(Feature.all()) || cluster.chance.percent(50);
    }

    @Override
    public void start() {
        if (active) {
            source.start();
            operator.start();
        }
    }

    @Override
    public List<NewTopic> topics() {
        return cluster.settings.has(Feature.OFFSETS) || cluster.settings.has(Feature.STREAMS)
                ? List.of()
                : List.of(cluster.internalTopic(OffsetWorkload.TOPIC));
    }

    private static List<TopicImage> copies(ClusterImage image) {
        return SimSource.NAMES.stream()
                .flatMap(name -> image.topic(name).stream())
                .toList();
    }

    @Override
    public List<Partition> writable(SimClient client) {
        return copies(client.image()).stream()
                .filter(topic -> !topic.isMirrored())
                .flatMap(topic -> Partition.allOf(topic).stream())
                .toList();
    }

    @Override
    public void tick(SimBroker broker) {
        ClusterImage image = broker.session().image();
        operator.link(image).ifPresent(link -> {
            Node node = nodes.computeIfAbsent(
                    broker.instance(),
                    any -> new Node(new SimLinkDriver(cluster, source, broker, link.id()), new LinkedHashMap<>()));
            assign(broker, image, link, node.fetchers());
            List.copyOf(node.fetchers().values()).forEach(SimFetcher::poll);
            node.driver().poll();
        });
    }

    /** Gives a fetcher to each partition that the broker leads and the link copies now, and closes the others. */
    private void assign(SimBroker broker, ClusterImage image, MirrorLink link, Map<Partition, SimFetcher> fetchers) {
        Map<Partition, TopicImage> wanted = new LinkedHashMap<>();
        for (TopicImage topic : copies(image)) {
            for (int i = 0; topic.acceptsCopies() && !link.paused() && i < topic.partitionCount(); i++) {
                SimShard shard = broker.shard(topic.shardOf(i));
                if (shard != null
                        && shard.leaderEpoch() >= 0
                        && topic.mirror().orElseThrow().fault(i).isEmpty()) {
                    wanted.put(new Partition(topic.id(), i), topic);
                }
            }
        }
        for (Partition partition : List.copyOf(fetchers.keySet())) {
            if (!wanted.containsKey(partition) || fetchers.get(partition).deposed()) {
                fetchers.remove(partition).close();
            }
        }
        wanted.forEach((partition, topic) -> fetchers.computeIfAbsent(partition, any -> {
            CopyRules rules = CopyRules.of(
                    topic.name(),
                    CONFIGS.settings(topic.configs(), DynamicConfigs.of(image, broker.id())),
                    image.metadataVersion());
            return new SimFetcher(cluster, source, broker, topic, partition.index(), rules);
        }));
    }

    private CopyOracle oracle(Partition partition) {
        return oracles.computeIfAbsent(partition, any -> new CopyOracle(cluster, source, partition));
    }

    @Override
    public void onCommitted(int shardId, LogEntry entry) {
        if (!entry.isBatch() && !entry.is(EntryType.COPY_NOTE)) {
            return;
        }
        cluster.oracle.moves().atHome(entry).ifPresent(this::onCommitted);
    }

    private void onCommitted(LogEntry entry) {
        Partition partition = entry.topicPartition();
        if (cluster.oracle.topic(partition.topicId()).mirror().isPresent()
                && !cluster.oracle.deleted(partition.topicId())) {
            oracle(partition).onCommitted(entry);
        }
        if (entry.isBatch() && !entry.isCopy() && BatchHeader.isTransactional(entry.payload(), 0)) {
            source.onLocalProducer(BatchHeader.producerId(entry.payload(), 0));
        }
    }

    @Override
    public void onMetadata(Command command, MetadataRecord record) {
        if (record instanceof MetadataRecord.TopicCreated created
                && created.topic().isMirrored()) {
            Partition first = new Partition(created.topic().id(), 0);
            if (created.topic().name().equals(SimSource.TABLE)) {
                tableConsumers.add(new CompactedConsumer(cluster, anyClient(), first));
                tableConsumers.get(tableConsumers.size() - 1).fetchLater();
            } else if (created.topic().name().equals(SimSource.STREAM)) {
                consume(first, 0);
            }
        } else if (record instanceof MetadataRecord.TopicMirrorChanged changed
                && changed.mirror().state() == MirrorState.PROMOTED) {
            ClusterImage image = cluster.oracle.newestImage();
            TopicImage topic = image.topic(changed.topicId()).orElseThrow();
            onPromoted(
                    topic,
                    operator.link(image).orElseThrow().promotionOf(topic.name()).orElseThrow());
        } else if (record instanceof MetadataRecord.MirrorStatesChanged changed) {
            ClusterImage image = cluster.oracle.newestImage();
            MirrorLink link = operator.link(image).orElseThrow();
            if (changed.state() == MirrorState.STOPPING) {
                operator.onStopping();
            }
            for (TopicImage topic : image.topicsWithPrefix(changed.prefix())) {
                if (changed.state() == MirrorState.PROMOTED && link.created(topic) && !promoted.contains(topic.id())) {
                    onPromoted(topic, link.promotionOf(topic.name()).orElseThrow());
                }
            }
        }
    }

    private SimClient anyClient() {
        return cluster.chance.pick(cluster.clients());
    }

    private void consume(Partition partition, long offset) {
        ModelConsumer consumer = new ModelConsumer(cluster, anyClient(), partition, true);
        consumers.add(consumer);
        consumer.startAt(offset);
    }

    private void onPromoted(TopicImage topic, Promotion promotion) {
        promoted.add(topic.id());
        cluster.tally.count(promotion.forced() ? "topics promoted by force" : "topics promoted");
        boolean exact = !promotion.forced() && !source.damaged(topic.name());
        if (exact && topic.partitionCount() < operator.partitionsAtRequest(topic.name())) {
            throw Oracle.violation("a promotion loses nothing", "%s lacks partitions of the source", topic.name());
        }
        List<Partition> partitions = Partition.allOf(topic);
        partitions.forEach(one -> oracle(one).onPromoted(promotion, operator.endAtRequest(topic.name(), one.index())));
        Partition partition = cluster.chance.pick(partitions);
        SimClient client = anyClient();
        ResumedGroup group = new ResumedGroup(
                cluster,
                client,
                partition,
                offset -> onResumed(topic, partition, offset, exact && operator.stoppedClientsFirst()));
        groups.add(group);
        PipelinedProducer producer =
                new PipelinedProducer(cluster, client, partition, false, cluster.chance.pick(source.idempotentIds()));
        producers.add(producer);
        whenWritable(client, partition, () -> {
            group.start();
            producer.start();
        });
    }

    private void whenWritable(SimClient client, Partition partition, Runnable task) {
        client.after(100, () -> {
            if (writable(client).contains(partition)) {
                task.run();
            } else if (!cluster.oracle.deleted(partition.topicId())) {
                client.refresh();
                whenWritable(client, partition, task);
            }
        });
    }

    /** @param exact whether the group must continue where it stopped at the source, unless those records are deleted */
    private void onResumed(TopicImage topic, Partition partition, long offset, boolean exact) {
        if (cluster.oracle.shardOf(partition).lost()
                || cluster.oracle
                        .shard(ResumedGroup.coordinator(cluster.oracle.newestImage())
                                .id())
                        .lost()) {
            return;
        }
        long lowest = -1;
        long highest = cluster.oracle.shardOf(partition).nextOffset(partition);
        if (exact) {
            SimSource.Topic original = source.topic(topic.name()).orElseThrow();
            lowest = original.committed.getOrDefault(partition.index(), -1L);
            highest = lowest < 0
                    ? lowest
                    : Math.max(
                            lowest, original.partitions.get(partition.index()).logStart());
        }
        if (offset < lowest || offset > highest) {
            throw Oracle.violation(
                    "a group resumes where it stopped",
                    "%s has the committed offset %d instead of one from %d to %d",
                    partition,
                    offset,
                    lowest,
                    highest);
        }
        if (offset >= 0) {
            cluster.tally.count("groups resumed after a promotion");
            if (!topic.name().equals(SimSource.TABLE)) {
                consume(partition, offset);
            }
        }
    }

    @Override
    public List<String> missing() {
        if (!active) {
            return List.of();
        }
        ClusterImage image = cluster.oracle.newestImage();
        MirrorLink link = operator.link(image).filter(operator::done).orElse(null);
        if (link == null) {
            return List.of("a running link without a pending promotion: "
                    + nodes.values().stream()
                            .flatMap(node -> node.driver().obstacles().stream())
                            .toList());
        }
        List<String> missing = new ArrayList<>();
        for (String name : SimSource.NAMES) {
            Optional<TopicImage> copy = image.topic(name);
            int wanted = source.damaged(name) && copy.isPresent()
                    ? 0
                    : source.describe(name).partitionCount();
            if (link.selects(name) && copy.map(TopicImage::partitionCount).orElse(0) < wanted) {
                missing.add("all partitions of the source's topic " + name);
            }
            copy.filter(TopicImage::isMirrored).ifPresent(topic -> Partition.allOf(topic)
                    .forEach(partition -> oracle(partition).missing(topic).ifPresent(missing::add)));
        }
        producers.stream().filter(producer -> !producer.done()).forEach(producer -> missing.add(producer.toString()));
        consumers.forEach(consumer -> consumer.missing().ifPresent(missing::add));
        tableConsumers.forEach(consumer -> missing.addAll(consumer.missing()));
        groups.forEach(group -> group.missing().ifPresent(missing::add));
        return missing;
    }
}
