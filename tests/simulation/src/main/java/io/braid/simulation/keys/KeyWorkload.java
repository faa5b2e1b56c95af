package io.braid.simulation.keys;

import io.braid.controller.MetadataVersion;
import io.braid.image.TopicImage;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.ShardImage;
import io.braid.log.disk.DurableFiles;
import io.braid.log.retention.ExpiryMarks;
import io.braid.log.retention.LogStartAdvance;
import io.braid.protocol.keys.KeyPartitioner;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyTerms;
import io.braid.protocol.keys.ReadKeysRequest;
import io.braid.protocol.keys.ReadKeysResponse;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Bug;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Requests;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.faults.DiskFaults;
import io.braid.simulation.faults.Outages;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.ledger.TopicHistory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** Reads and appends by key while an operator changes the topics, and indexes the shared topics. */
public final class KeyWorkload extends Actor implements Workload {
    public static final List<Bug> BUGS = List.of(
            new Bug(
                    "key-index-lags",
                    "a read by key does not wait for the index to catch up",
                    "keys",
                    cluster -> Probes.skip("io.braid.log.keys.OpenIndex.tryCatchUp", true)),
            new Bug(
                    "listing-omits-long-keys",
                    "a listing omits the keys above 512 bytes without saying so",
                    "keys",
                    cluster -> Probes.around(
                            "io.braid.log.keys.IndexLookup.keyOf",
                            call -> KeyTerms.isLong(call.argument(byte[].class).length) ? null : call.proceed())),
            new Bug(
                    "key-append-ignores-tail",
                    "a conditional append ignores the records of its key that are not committed yet",
                    "keys",
                    cluster -> Probes.skip("io.braid.broker.shard.replica.KeyCheck.mayHaveRecordFrom", false)));

    private static final String PERMANENT = "keyed.events";
    private static final String COMPACTED = "keyed.table";
    private static final String EXPIRING = "keyed.expiring";
    private static final String INDEX = "key.index";

    static final List<String> TOPICS = List.of(PERMANENT, COMPACTED, EXPIRING);
    static final List<KeyPartitioner> PARTITIONERS =
            List.of(KeyPartitioner.MURMUR2, KeyPartitioner.CRC32, KeyPartitioner.FNV1A);

    private final KeyAudit audit;
    private final Requests requests = new Requests();

    /** All topics, including deleted ones. */
    private final List<KeyedTopic> topics = new ArrayList<>();

    private final Map<String, KeyedTopic> current = new TreeMap<>();

    public KeyWorkload(Cluster cluster) {
        super(cluster);
        audit = new KeyAudit(cluster);
        forceRarePaths(world.random("key paths"));
        cluster.probes.after(
                "broker.shard.retention.ShardRetention.limit",
                (machine, call, advances) ->
                        ((List<?>) advances).forEach(advance -> onExpired((LogStartAdvance) advance)));
    }

    /** Forces hash collisions, background builds, many runs, and reads that reach their work limit, ask the followers or use no copies. */
    private static void forceRarePaths(SeededRandom random) {
        if (random.oneIn(3)) {
            Probes.around("io.braid.log.keys.OpenIndex.create", call -> call.proceedWith(2, 3));
        }
        if (random.oneIn(3)) {
            Probes.skip("io.braid.log.keys.KeyIndex.tryBuild", false);
        }
        if (random.oneIn(3)) {
            Probes.around(
                    "io.braid.broker.keyread.ReadWork.spend",
                    call -> call.proceedWith(0, (Long) call.arguments()[0] * 500));
        }
        if (random.oneIn(6)) {
            Probes.skip("io.braid.broker.BrokerContext.isRecent", false);
        }
        if (random.oneIn(5)) {
            Probes.skip("io.braid.broker.keyread.PartitionRead.stillHas", false);
        }
        if (random.nextBoolean()) {
            Probes.skip("io.braid.log.keys.OpenIndex.tailLimit", 2048L);
        }
    }

    private void onExpired(LogStartAdvance advance) {
        if (ExpiryMarks.isMark(advance)) {
            return; // A mark is not a partition, and deletes no records.
        }
        Uuid id = new Uuid(advance.topicIdMsb(), advance.topicIdLsb());
        for (KeyedTopic topic : topics) {
            if (topic.id.equals(id) && topic.name.equals(EXPIRING)) {
                Optional<Relocation> moved = cluster.image()
                        .topic(id)
                        .map(image -> image.relocations().of(advance.partition()));
                topic.permitLogStart(
                        moved.map(Relocation::partition).orElse(advance.partition()),
                        advance.newLogStart(),
                        topic.nowUs());
            }
        }
    }

    @Override
    public void start() throws Exception {
        SeededRandom random = world.random("keys");
        cluster.topics.set("keyed.*", "auto.create.topics.enable", false);
        cluster.topics.set("keyed.e*", INDEX, true);
        for (TopicHistory shared : cluster.ledger.shared()) {
            cluster.topics.set(shared.name, INDEX, true);
        }
        for (String name : TOPICS) {
            create(name, random);
        }
        spawn("key-reader", KeyLoad::keepReading);
        spawn("key-searcher", KeyLoad::keepSearching);
        spawn("key-writer", KeyLoad::keepWritingWithKafka);
        spawn("key-transactor", KeyLoad::keepTransacting);
        spawn("key-appender-1", KeyLoad::keepAppending);
        spawn("key-appender-2", KeyLoad::keepAppending);
    }

    private interface Role {
        void run(KeyLoad load) throws Exception;
    }

    private void spawn(String name, Role role) {
        world.spawnWriter(name, () -> role.run(new KeyLoad(cluster, topics, name)));
    }

    private void create(String name, SeededRandom random) throws Exception {
        List<String> configs = new ArrayList<>(List.of("segment.ms=1000"));
        if (name.equals(COMPACTED)) {
            configs.add("key.index=true cleanup.policy=compact delete.retention.ms=1000 max.compaction.lag.ms=3000");
        } else if (name.equals(EXPIRING)) {
            configs.add("retention.ms=" + random.between(2_000, 10_000));
        }
        if (random.nextBoolean()) {
            configs.add(KeyPartitioner.CONFIG + "=" + random.pick(PARTITIONERS).value());
        }
        // A read of more than 32 partitions first asks the indexes for the key's partitions.
        TopicImage image =
                cluster.topics.create(name, random.pick(List.of(1, 1, 2, 3, 4, 34)), String.join(" ", configs));
        KeyedTopic topic = new KeyedTopic(cluster, image, true);
        topics.add(topic);
        current.put(name, topic);
        setHeaders(name, KeyedWrite.GROUP);
    }

    @Override
    public List<Action> actions() {
        Outages outages = new Outages(cluster);
        return List.of(
                new Action("toggle key.index", 15, this::toggleIndex),
                new Action("change key.index.headers", 15, this::changeHeaders),
                new Action("change key.partitioner", 30, this::changePartitioner),
                new Action("delete keyed records", 15, this::deleteRecords),
                new Action("re-create a keyed topic", 5, this::recreate),
                outages.overlapping("corrupt key index", 20, this::corruptIndex),
                outages.overlapping("read from an isolated leader", 5, this::readFromIsolated));
    }

    private void toggleIndex(SeededRandom random) throws InterruptedException {
        String name = random.oneIn(4) ? "keyed.e*" : random.pick(TOPICS);
        cluster.topics.set(name, INDEX, false);
        Thread.sleep(random.below(random.oneIn(3) ? 6_000 : 500));
        cluster.topics.set(name, INDEX, true);
    }

    /** Returns false if the change may have failed. A cluster below the setting's level stays unchanged. */
    private boolean setHeaders(String topic, String names) throws InterruptedException {
        return cluster.image().metadataVersion() < MetadataVersion.INDEXED_HEADERS
                || cluster.topics.set(topic, TopicImage.KEY_INDEX_HEADERS, names);
    }

    private void changeHeaders(SeededRandom random) throws InterruptedException {
        String name = random.pick(TOPICS);
        setHeaders(name, KeyedWrite.ID);
        Thread.sleep(random.below(random.oneIn(3) ? 6_000 : 500));
        setHeaders(name, random.nextBoolean() ? KeyedWrite.GROUP : KeyedWrite.GROUP + "," + KeyedWrite.ID);
    }

    /** Replaces the partitioner, or removes it for a while, and then often adds partitions. */
    private void changePartitioner(SeededRandom random) throws InterruptedException {
        String name = random.pick(TOPICS);
        if (!random.oneIn(4)) {
            cluster.changes()
                    .configure(
                            new ConfigResource(ConfigResource.Type.TOPIC, name),
                            Map.of(KeyPartitioner.CONFIG, ""),
                            AlterConfigOp.OpType.DELETE);
            int count =
                    cluster.image().topic(name).map(TopicImage::partitionCount).orElse(0);
            if (random.nextBoolean()) {
                cluster.changes().grow(cluster.ledger.add(name, count), count + 1 + random.below(2));
            }
            Thread.sleep(random.below(3_000));
        }
        cluster.topics.set(
                name, KeyPartitioner.CONFIG, random.pick(PARTITIONERS).value());
    }

    private void deleteRecords(SeededRandom random) throws InterruptedException {
        KeyedTopic topic = current.get(EXPIRING);
        List<KeyedWrite> stored =
                topic.writes().stream().filter(write -> write.offset >= 0).toList();
        if (topic.writable && !stored.isEmpty()) {
            KeyedWrite last = random.pick(stored);
            topic.writers++;
            topic.permitLogStart(last.partition, last.offset + 1, topic.nowUs());
            if (cluster.changes().deleteRecords(new TopicPartition(EXPIRING, last.partition), last.offset + 1)) {
                topic.confirmLogStart(last.partition, last.offset + 1);
            }
            topic.writers--;
        }
    }

    /** The writers pause, so that a last scan completes the model. The reader continues. */
    private void recreate(SeededRandom random) throws Exception {
        KeyedTopic topic = current.get(random.pick(TOPICS));
        if (topic.writable) {
            topic.writable = false;
            world.await("the writers of " + topic.name, () -> topic.writers == 0);
            audit.scan(List.of(topic));
            cluster.topics.delete(topic.name, id -> {});
            create(topic.name, random);
            world.tally.count("keyed topics re-created");
        }
    }

    private SimProcess.Task corruptIndex(Machine machine, SeededRandom random) throws Exception {
        machine.stop();
        for (Path file : DiskFaults.find(machine.disk.mount(), random.pick(List.of("keys", "keys-.*", "keys.*")))) {
            if (random.nextBoolean()) {
                world.log("corrupt " + file);
                world.tally.count("key index files corrupted");
                machine.keyIndexCorrupted = true;
                if (random.oneIn(4)) {
                    Files.delete(file);
                    DurableFiles.force(file.getParent());
                } else {
                    machine.disk.corrupt(file);
                }
            }
        }
        return machine::start;
    }

    /** Cuts a broker off from its peers, and reads from it as an HTTP client would, which knows no other broker. */
    private SimProcess.Task readFromIsolated(Machine machine, SeededRandom random) throws InterruptedException {
        Runnable reconnect = cluster.isolate(machine);
        Thread.sleep(3_500); // Exceeds broker.session.timeout.ms.
        for (KeyedTopic topic : List.copyOf(current.values())) {
            Optional<Integer> partition = Lag.of(topic).deposed().stream().findFirst();
            if (partition.isPresent()
                    && isReplaceable(machine, cluster.image().shardOf(topic.image(), partition.get()))) {
                requireRejection(machine, topic, partition.get());
                break;
            }
        }
        return reconnect::run;
    }

    /** A fenced leader that is the only ISR member has no successor, so its reads omit nothing. */
    private static boolean isReplaceable(Machine former, ShardImage shard) {
        return shard.leader() != former.id && !shard.isr().equals(List.of(former.id));
    }

    private void requireRejection(Machine machine, KeyedTopic topic, int partition) throws InterruptedException {
        var request = new ReadKeysRequest(
                machine.id,
                topic.name,
                List.of(new byte[0]),
                partition,
                false,
                KeyQuery.NO_TIME,
                Uuid.ZERO_UUID,
                Map.of(),
                Map.of(),
                1,
                1);
        requests.send(machine, request, ReadKeysResponse.class).ifPresent(response -> {
            topic.check(
                    !response.leaders().contains(machine.id),
                    "a replaced leader serves no read by key",
                    () -> machine + " serves partition " + partition);
            world.tally.count("key reads from isolated leaders: " + response.error());
        });
    }

    @Override
    public void verify() throws Exception {
        for (KeyedTopic topic : current.values()) {
            world.await(
                    "the index of " + topic.name,
                    () -> audit.isIndexed(topic.image()) || cluster.topics.set(topic.name, INDEX, true));
            world.await(
                    "the header of " + topic.name,
                    () -> topic.indexesGroups() || setHeaders(topic.name, KeyedWrite.GROUP));
        }
        List<KeyedTopic> audited = new ArrayList<>(current.values());
        KeyLoad last = new KeyLoad(cluster, topics, "key-appender-3");
        world.run(
                "key-appender-3",
                "an append to each keyed topic",
                () -> last.appendToAll(List.copyOf(current.values())));
        topics.stream().filter(topic -> !topic.writable).forEach(topic -> topic.checks.forEach(Runnable::run));
        audited.addAll(audit.indexed("app.", "restored-"));
        audit.verify(audited);
    }
}
