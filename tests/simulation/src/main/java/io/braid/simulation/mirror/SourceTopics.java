package io.braid.simulation.mirror;

import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.TopicClient;
import io.braid.simulation.ledger.Ledger;
import io.braid.simulation.ledger.TopicHistory;
import io.braid.simulation.ledger.Write;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.RecordBatch;

/** The topics that the link copies: the shared ones, and those of an application whose operator keeps changing them. */
final class SourceTopics extends Actor {
    static final String PREFIX = "site.";
    static final String REPARTITION = "site.join-repartition";
    static final String VIEW = "site.view";
    private static final String IDLE = "site.idle";
    static final List<String> NAMES = List.of("site.t1", "site.t2", REPARTITION, IDLE);

    private final Partitions partitions;
    private final Ledger ledger;
    private final Map<Uuid, Original> originals = new LinkedHashMap<>();

    /** The names with a request that may still take effect, and must not hit a later topic. */
    private final Set<String> busy = new HashSet<>();

    private interface Change {
        boolean succeeds(Original topic, SeededRandom random) throws Exception;
    }

    SourceTopics(Cluster cluster, Partitions partitions) {
        super(cluster);
        this.partitions = partitions;
        ledger = new Ledger(world.kernel::fail, world.timeline);
    }

    void createAll(SeededRandom random) throws Exception {
        for (String name : NAMES) {
            create(name, random);
        }
        toggleView();
    }

    /** Returns every topic so far, including deleted ones. */
    List<Original> all() {
        ClusterImage image = cluster.image();
        for (TopicHistory shared : cluster.ledger.shared()) {
            image.topic(shared.name)
                    .ifPresent(topic ->
                            originals.computeIfAbsent(topic.id(), id -> new Original(id, cluster.ledger, shared)));
        }
        NAMES.forEach(this::current);
        return List.copyOf(originals.values());
    }

    private Optional<Original> current(String name) {
        return cluster.image()
                .topic(name)
                .map(topic -> originals.computeIfAbsent(
                        topic.id(), id -> new Original(id, ledger, ledger.add(name, topic.partitionCount()))));
    }

    /** Writes records and commits offsets. Only a straggler still writes to a topic that {@code leaving} matches. */
    void runApplication(Predicate<String> leaving) throws InterruptedException {
        SeededRandom random = world.random("site application");
        while (world.isWriting()) {
            String name = random.pick(NAMES);
            TopicImage topic = cluster.image().topic(name).orElse(null);
            if (topic != null && !name.equals(IDLE) && (!leaving.test(name) || random.oneIn(10))) {
                Original original = current(name).orElseThrow();
                Write write = ledger.newWrite(
                        "site-" + ledger.writes().size(),
                        original.history,
                        random.below(topic.partitionCount()),
                        random);
                ledger.onStored(
                        write,
                        partitions.append(topic, write.partition, RecordBatch.NO_PRODUCER_ID, write.key, write.value));
                if (write.partition == 0 && write.offset() >= 0 && !original.rewound) {
                    if (partitions.commit(topic, write.offset())) {
                        original.committed = write.offset();
                    } else {
                        original.rewound = true;
                    }
                }
            }
            Thread.sleep(random.between(1, 400));
        }
    }

    List<Action> actions() {
        return List.of(
                change("re-create a source topic", 25, this::recreate),
                change("grow a source topic", 12, this::grow),
                change("delete source records", 25, this::deleteRecords),
                change("delete a source offset", 10, this::deleteOffset),
                new Action("configure source topics", 15, this::configure),
                new Action("create or delete a source view", 8, random -> toggleView()));
    }

    private Action change(String description, int weight, Change change) {
        return new Action(description, weight, random -> {
            String name = random.pick(NAMES);
            Optional<Original> topic = current(name);
            if (busy.add(name) && (topic.isEmpty() ? create(name, random) : change.succeeds(topic.get(), random))) {
                busy.remove(name);
            }
        });
    }

    private boolean create(String name, SeededRandom random) throws InterruptedException {
        NewTopic topic = TopicClient.newTopic(
                name, 1 + random.below(2), "retention.ms=" + random.pick(List.of(-1, 864_000_000)));
        return cluster.changes().create(topic);
    }

    private boolean recreate(Original topic, SeededRandom random) throws InterruptedException {
        topic.deleted = true;
        return cluster.changes().delete(topic.name, topic.id) && (random.oneIn(3) || create(topic.name, random));
    }

    private boolean grow(Original topic, SeededRandom random) throws InterruptedException {
        topic.history.partitions += 1 + random.below(2);
        return cluster.changes().grow(topic.history, topic.history.partitions);
    }

    private boolean deleteRecords(Original topic, SeededRandom random) throws InterruptedException {
        NavigableMap<Long, Write> stored = topic.history.stored(0);
        long start = stored.isEmpty() ? 0 : stored.lastKey() + random.below(2);

        boolean done = cluster.changes().deleteRecords(topic.history, 0, start);
        topic.logStart = done ? start : topic.logStart;
        return done;
    }

    private boolean deleteOffset(Original topic, SeededRandom unused) throws InterruptedException {
        topic.rewound = true;
        var deletion =
                cluster.admin().deleteConsumerGroupOffsets(Partitions.GROUP, Set.of(new TopicPartition(topic.name, 0)));
        return world.succeeds("delete the offset in " + topic.name, deletion.all());
    }

    /** Changes a topic or a prefix rule. */
    private void configure(SeededRandom random) throws InterruptedException {
        String name = random.pick(random.oneIn(2) ? NAMES : List.of("site.t*", "site.*", "sit*"));
        var setting = Map.of(
                random.pick(List.of("max.message.bytes", "segment.index.bytes")),
                Long.toString(random.between(1 << 20, 2 << 20)));
        var type = random.oneIn(4) ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET;
        cluster.changes().configure(new ConfigResource(ConfigResource.Type.TOPIC, name), setting, type);
    }

    private void toggleView() throws InterruptedException {
        NewTopic view = TopicClient.newTopic(VIEW, -1, "view.of=site.t");
        if (cluster.image().topic(VIEW).isPresent()) {
            cluster.changes().delete(VIEW);
        } else {
            cluster.changes().create(view);
        }
    }
}
