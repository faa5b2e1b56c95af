package io.braid.simulation.cluster;

import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerBuilder;
import io.braid.client.producer.Serializer;
import io.braid.image.ClusterImage;
import io.braid.log.store.ObjectStore;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.ledger.Ledger;
import io.braid.simulation.ledger.TopicHistory;
import io.braid.simulation.net.Host;
import io.braid.simulation.raft.ModelGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The machines of one cluster. Workloads change its public fields before it starts. */
public final class Cluster {
    static final int VOTERS = 3;

    public final World world;
    public final String name;
    public final Ledger ledger;
    public final List<Machine> machines = new ArrayList<>();
    public final ModelGroup quorum;
    public final NodeProbes probes = new NodeProbes(this);
    public final TopicClient topics = new TopicClient(this);

    /** The machines that a fault currently affects or has reserved. */
    public final List<Machine> struck = new ArrayList<>();

    /** Whether an operator directs a fault step by step, which no other fault may disturb. */
    public boolean directed;

    public Copies copies = new Copies() {};

    /** The settings of every node. In a value, {@code {ip}} and {@code {host}} stand for the node's address and name. */
    public final Map<String, String> settings = new TreeMap<>();
    /** Opens a node's connection to the object store, if the settings name one. */
    public Function<Machine, ObjectStore> stores = machine -> {
        throw new IllegalStateException("the cluster has no object store");
    };

    /** Returns the store's objects by key, for oracles. */
    public Supplier<Map<String, byte[]>> objects = Map::of;

    /** Whether a fault has ever corrupted records. */
    public boolean recordsCorrupted;

    /** Multiplies the frequency of deleted directories, late mounts and corrupt records. */
    public int dataFaultFactor = 1;

    private Admin admin;
    private ClusterImage image;

    /** Creates brokers 1 to {@code size}, of which the first three are also controllers. */
    public Cluster(World world, String name, int size) {
        this.world = world;
        this.name = name;
        ledger = new Ledger(world::fail, world.timeline);
        SeededRandom random = world.random(name);
        quorum = new ModelGroup(
                random.split(),
                () -> world.timeline.nowUs() * 1000,
                (from, to) -> machine(from).reaches(machine(to)));
        for (int id = 1; id <= size; id++) {
            machines.add(new Machine(this, id, random.split()));
        }
        // Small sizes and intervals make a short run roll, merge, checkpoint and evict.
        set("""
            log.dirs=/data listeners=PLAINTEXT://{ip}:9092 controller.listener={ip}:9093 raft.listener={ip}:9094
            inter.broker.listener={ip}:9095 admin.listener={ip}:9644 log.segment.bytes=1048576 log.roll.ms=10000
            log.min.free.bytes=262144 log.flush.interval.ms=1000 log.retention.check.interval.ms=2000
            log.cleaner.backoff.ms=2000 log.cleaner.dedupe.buffer.size=1048576 log.rewrite.interval.ms=1000
            log.rewrite.sort.after.ms=5000 log.rewrite.max.dead.age.ms=5000 log.rewrite.min.dead.ratio=0.2
            log.rewrite.merge.segments=2 shards.per.pool=3 num.io.threads=2 offsets.topic.num.partitions=2
            transaction.state.log.num.partitions=2 replica.fetch.max.bytes=65536""");
        set("state.cache.bytes=" + random.pick(List.of(16 << 10, 1 << 20)));
        set("log.journal.bytes=" + world.random("journal").pick(List.of(0, 16 << 10, 128 << 10, 128 << 10)));
        set("shard.threads=" + random.between(1, 2) + " num.network.threads=" + random.between(1, 2));
        set("metadata.topics.cache.bytes=16384 metadata.topics.flush.count="
                + world.random("topic files").pick(List.of(1, 1, 2, 5, 100_000)));
        boolean named = world.random("host names").oneIn(2);
        if (named) {
            set("advertised.inter.broker.listener={host}:9095");
        }
        set("controller.quorum.voters="
                + machines.stream()
                        .limit(VOTERS)
                        .map(voter -> voter.id + "@" + (named ? voter.host.name() : voter.host.ip()) + ":9093:9094")
                        .collect(Collectors.joining(",")));
    }

    /** Adds settings, given as {@code key=value} and separated by white space. */
    public void set(String pairs) {
        settings.putAll(parse(pairs));
    }

    /** Parses settings in the notation of {@link #set}, which clients and topics also use. */
    public static Map<String, String> parse(String... settings) {
        Map<String, String> parsed = new TreeMap<>();
        String pairs = String.join(" ", settings);
        for (String pair : pairs.isBlank() ? new String[0] : pairs.strip().split("\\s+", -1)) {
            parsed.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
        }
        return parsed;
    }

    /** Starts all machines, and waits until they serve. */
    public void start() throws Exception {
        machines.forEach(Machine::start);
        awaitServing();
        image = machine(1).image();
        // Kafka's admin client waits an hour for the ApiVersions response of a silent broker, unless it bootstraps
        // again.
        admin = Admin.create(clientSettings(
                "request.timeout.ms=5000",
                "default.api.timeout.ms=15000",
                "metadata.recovery.rebootstrap.trigger.ms=20000"));
    }

    public void awaitServing() throws Exception {
        world.awaitNone(() -> machines.stream()
                .filter(machine -> !machine.isServing())
                .map(machine -> machine + " to serve")
                .toList());
    }

    /** Waits until all nodes serve, and have applied a version of the metadata. */
    public void awaitMetadata(long version) throws Exception {
        world.await(
                "all brokers to apply metadata version " + version,
                () -> machines.stream()
                        .allMatch(machine ->
                                machine.isServing() && machine.image().version() >= version));
    }

    /** Returns whether the nodes fsync a write before they acknowledge it. */
    public boolean fsyncs() {
        return !"replicated".equals(settings.get("flush"));
    }

    public Machine machine(int id) {
        return machines.get(id - 1);
    }

    /** Cuts a node off from its peers but not from clients, and returns the action that repairs the network. */
    public Runnable isolate(Machine machine) {
        return world.network.cut((from, to) -> (from == machine.host && has(to)) || (to == machine.host && has(from)));
    }

    /** Blocks the connections of other brokers to a node, and optionally its own to them. Returns the action that repairs the network. */
    public Runnable cutReplication(Machine machine, boolean bothDirections) {
        return world.network.cutPort(
                9095, (client, server) -> server == machine.host || (bothDirections && client == machine.host));
    }

    public boolean has(Host host) {
        return machines.stream().anyMatch(machine -> machine.host == host);
    }

    /** Returns the machine of the calling thread, for use in probes. It is empty for other clusters and clients. */
    public Optional<Machine> caller() {
        for (Machine machine : machines) {
            if (machine.process() == SimProcess.current()) {
                return Optional.of(machine);
            }
        }
        return Optional.empty();
    }

    public String bootstrap() {
        return machines.stream().map(machine -> machine.host.ip() + ":9092").collect(Collectors.joining(","));
    }

    /** Returns the settings of a kafka-clients client: its defaults, and the given ones as {@code key=value}. */
    public Map<String, Object> clientSettings(String... settings) {
        Map<String, Object> all = new TreeMap<>(Map.of("bootstrap.servers", bootstrap(), "metric.reporters", ""));
        all.putAll(parse(settings));
        return all;
    }

    /** Creates a consumer in the caller's process; see {@link #clientSettings}. */
    public KafkaConsumer<String, String> kafkaConsumer(String... settings) {
        return new KafkaConsumer<>(clientSettings(settings), new StringDeserializer(), new StringDeserializer());
    }

    public KafkaProducer<String, String> kafkaProducer(String... settings) {
        return new KafkaProducer<>(clientSettings(settings), new StringSerializer(), new StringSerializer());
    }

    /** Starts to configure Braid's producer. */
    public static ProducerBuilder<String, String> braidProducer(String bootstrap) {
        return Producer.builder(bootstrap, Serializer.string(), Serializer.string());
    }

    public AdminChanges changes() {
        return new AdminChanges(world, admin);
    }

    /** Returns the operator's client, for the methods and actions of workloads. */
    public Admin admin() {
        return admin;
    }

    /** Returns the newest metadata that any broker has applied, including one that is stopping. */
    public ClusterImage image() {
        for (Machine machine : machines) {
            image = machine.imageInUse()
                    .filter(own -> image == null || own.version() > image.version())
                    .orElse(image);
        }
        return image;
    }

    /** Creates a topic with the default replication factor before the faults start. */
    public void createTopic(String topic, int partitions, String... configs) throws Exception {
        createTopic(TopicClient.newTopic(topic, partitions, configs));
    }

    public void createTopic(NewTopic topic) throws Exception {
        admin.createTopics(List.of(topic)).all().get();
    }

    /** Creates a topic that the writers and readers of all features use. */
    public TopicHistory createSharedTopic(String topic, int partitions, String... configs) throws Exception {
        createTopic(topic, partitions, configs);
        return ledger.share(ledger.add(topic, partitions));
    }
}
