package io.braid.simulation;

import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.Configs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/** Holds all machines and processes of a run, and starts and stops them. */
final class SimCluster {
    static final String TOPIC = "orders";
    static final String TRANSACTION_STATE_TOPIC = Topic.TRANSACTION_STATE_TOPIC_NAME;

    private static final long TOPIC_RETRY_MS = 300;
    private static final long MAX_UPGRADE_MS = 5_000;
    /** Greater than any producer id that the controllers assign. */
    private static final long FIRST_PRODUCER_ID = 1_000_000_000_000L;

    final Settings settings;
    final Timeline timeline = new Timeline();
    final SeededRandom chance;
    final Trace trace;
    final Tally tally = new Tally();
    final Network network;
    final QuorumModel quorum;
    final Oracle oracle;
    final Bugs bugs;
    private final SimMachine[] machines;
    private final SimBroker[] brokers;
    private final Map<Long, Long> connections = new HashMap<>();
    private final Uuid topicId;
    private long instances;
    private long nextProducerId = FIRST_PRODUCER_ID;
    private boolean healed;
    private boolean draining;
    private boolean quiet;
    private final List<SimClient> clients = new ArrayList<>();
    private final List<Workload> workloads = new ArrayList<>();

    /** @param trace receives a line for each event of interest; may be null */
    SimCluster(long seed, Settings settings, Bug bug, Consumer<String> trace) {
        this.chance = new SeededRandom(seed);
        this.settings = settings;
        this.trace = new Trace(timeline, trace);
        int count = settings.machines();
        this.network = new Network(timeline, chance.split(), count);
        this.oracle = new Oracle(this);
        this.bugs = new Bugs(bug);
        this.quorum = new QuorumModel(timeline, network, chance.split(), this.trace, settings.controllers());
        this.machines = new SimMachine[count];
        for (int i = 0; i < count; i++) {
            double drift = 1 + chance.between(-20, 20) / 1000.0;
            machines[i] = new SimMachine(
                    i, new SimClock(timeline, chance.between(0, 1_000_000_000_000L), drift), chance.split());
        }
        this.brokers = new SimBroker[count];
        this.topicId = chance.uuid();
        Feature.all().stream().filter(settings::has).forEach(feature -> workloads.add(feature.workload(this)));
    }

    static Settings settings(long seed, Set<Feature> features) {
        SeededRandom chance = new SeededRandom(~seed);
        return Settings.draw(chance, features, chance.percent(50) ? 0 : chance.between(1, MAX_UPGRADE_MS));
    }

    void start() {
        trace.log("%s", settings);
        quorum.start();
        for (int i = 0; i < settings.controllers(); i++) {
            startController(i);
        }
        for (int id : brokerIds()) {
            startBroker(id);
        }
        for (int i = 0; i < settings.clients(); i++) {
            SimClient client = new SimClient(this, settings.firstClient() + i, i);
            clients.add(client);
            client.start();
        }
        workloads.forEach(Workload::start);
    }

    List<Workload> workloads() {
        return workloads;
    }

    /** Returns the workload of a class, if its feature is part of this run. */
    <W extends Workload> Optional<W> workload(Class<W> type) {
        return workloads.stream().filter(type::isInstance).map(type::cast).findFirst();
    }

    /** Returns the partitions that a client may write to: those of the main topic and of the workloads. */
    List<Partition> writable(SimClient client) {
        List<Partition> all = new ArrayList<>();
        for (int i = 0; i < settings.partitions(); i++) {
            all.add(partition(i));
        }
        workloads.forEach(workload -> all.addAll(workload.writable(client)));
        all.removeIf(partition -> client.image().topic(partition.topicId()).isEmpty());
        return all;
    }

    List<SimClient> clients() {
        return clients;
    }

    SimClock clock(int machine) {
        return machines[machine].clock;
    }

    SimMachine machine(int number) {
        return machines[number];
    }

    ControllerDisk controllerDisk(int id) {
        return machines[id].controllerDisk;
    }

    List<Integer> brokerIds() {
        List<Integer> ids = new ArrayList<>();
        for (int i = 0; i < settings.brokers(); i++) {
            ids.add(settings.firstBroker() + i);
        }
        return ids;
    }

    boolean isBroker(int machine) {
        return machine >= settings.firstBroker() && machine < settings.firstBroker() + settings.brokers();
    }

    boolean isController(int machine) {
        return machine < settings.controllers();
    }

    /** Returns the broker's process, or null if it is not running. */
    SimBroker broker(int id) {
        SimBroker broker = brokers[id];
        return broker != null && broker.alive() ? broker : null;
    }

    /** Returns a partition of the main topic. */
    Partition partition(int index) {
        return new Partition(topicId, index);
    }

    long nextProducerId() {
        return nextProducerId++;
    }

    long nextInstance() {
        return instances++;
    }

    /** Returns the id of the connection between two processes. */
    long connection(SimBroker broker, SimController controller) {
        return connections.computeIfAbsent(
                broker.instance() << 32 | controller.instance(), key -> (long) connections.size());
    }

    /** Marks the end of fault injection. */
    void markHealed() {
        healed = true;
    }

    boolean healed() {
        return healed;
    }

    void startController(int id) {
        if (quorum.controller(id) == null) {
            trace.log("controller %d starts", id);
            new SimController(this, id, controllerDisk(id));
        }
    }

    void startBroker(int id) {
        if (broker(id) == null) {
            brokers[id] = new SimBroker(this, machines[id]);
            trace.log("broker %d starts", id);
            brokers[id].start();
        }
    }

    void killController(int id) {
        SimController controller = quorum.controller(id);
        if (controller != null) {
            trace.log("controller %d is killed", id);
            controller.kill();
        }
    }

    /** Kills the process. The machine keeps running, so its connections close and its page cache survives. */
    void killBroker(int id) {
        SimBroker broker = broker(id);
        if (broker == null) {
            return;
        }
        trace.log("broker %d is killed", id);
        broker.kill();
        for (int i = 0; i < settings.controllers(); i++) {
            SimController controller = quorum.controller(i);
            if (controller != null) {
                network.send(
                        id,
                        i,
                        () -> controller.run(() -> controller.connectionClosed(id, connection(broker, controller))));
            }
        }
    }

    /** Kills all processes on the machine and may lose unsynced writes. */
    void losePower(int machine) {
        losePower(machine, chance);
    }

    /** @param unforced chooses which unsynced writes survive; null drops all of them */
    void losePower(int machine, SeededRandom unforced) {
        trace.log("machine %d loses power", machine);
        SimController controller = isController(machine) ? quorum.controller(machine) : null;
        if (controller != null) {
            controller.kill();
        }
        SimBroker broker = isBroker(machine) ? broker(machine) : null;
        if (broker != null) {
            broker.kill();
        }
        machines[machine].losePower(chance.uuid().toString(), unforced);
    }

    void wipe(int id) {
        killBroker(id);
        trace.log("broker %d is wiped", id);
        machines[id].wipe(chance);
    }

    /** Permanently stops producers from starting new writes. */
    void drain() {
        draining = true;
    }

    boolean writing() {
        return !draining && !quiet;
    }

    /** Pauses or resumes new writes. */
    void quiet(boolean now) {
        quiet = now;
    }

    /**
     * Called when a controller becomes active. Creates the cluster, and creates the topics once all brokers are
     * unfenced.
     */
    void onLeading(SimController controller) {
        if (controller.image().clusterId().isEmpty()) {
            short version = settings.upgradeMs() == 0 ? MetadataVersion.LATEST : MetadataVersion.ACCESS;
            controller.propose(new Command.CreateCluster("simulated", version));
        }
        createInitialTopics(controller);
        controller.after(settings.upgradeMs(), () -> upgrade(controller));
    }

    private void upgrade(SimController controller) {
        ClusterImage image = controller.image();
        if (quorum.leader() != controller || image.metadataVersion() >= MetadataVersion.LATEST) {
            return;
        }
        if (image.topic(TOPIC).isPresent()) {
            tally.count("upgrades");
            controller.propose(new Command.RaiseMetadataVersion(MetadataVersion.LATEST));
        }
        controller.after(TOPIC_RETRY_MS, () -> upgrade(controller));
    }

    private void createInitialTopics(SimController controller) {
        ClusterImage image = controller.image();
        if (quorum.leader() != controller || image.topic(TOPIC).isPresent()) {
            return;
        }
        long serving = image.brokers().stream().filter(b -> !b.fenced()).count();
        if (serving == settings.brokers()) {
            List<NewTopic> topics = new ArrayList<>();
            topics.add(newTopic(topicId, TOPIC, settings.partitions(), Map.of()));
            workloads.forEach(workload -> topics.addAll(workload.topics()));
            controller.propose(create(topics));
        }
        controller.after(TOPIC_RETRY_MS, () -> createInitialTopics(controller));
    }

    /** Proposes a command on the active controller, if there is one. */
    void propose(Command command) {
        SimController controller = quorum.leader();
        if (controller != null) {
            controller.run(() -> controller.propose(command));
        }
    }

    Command create(List<NewTopic> topics) {
        return new Command.CreateTopics(topics, new PoolPolicy(settings.shards(), 1), false);
    }

    NewTopic newTopic(Uuid id, String name, int partitions, Map<String, String> configs) {
        Map<String, String> all = new TreeMap<>(configs);
        all.put("min.insync.replicas", Integer.toString(settings.minInSync()));
        return NewTopic.of(id, name, partitions, settings.replicationFactor(), all);
    }

    NewTopic internalTopic(String name) {
        return new NewTopic(
                chance.uuid(),
                name,
                2,
                settings.replicationFactor(),
                true,
                true,
                Configs.of(Map.of("cleanup.policy", "compact")));
    }

    /** Whether all brokers are unfenced and the main topic exists. */
    boolean ready() {
        SimController leader = quorum.leader();
        if (leader == null || leader.image().topic(TOPIC).isEmpty()) {
            return false;
        }
        return leader.image().brokers().stream()
                        .filter(BrokerImage::fenced)
                        .findAny()
                        .isEmpty()
                && leader.image().brokers().size() == settings.brokers();
    }
}
