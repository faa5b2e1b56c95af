package io.braid.simulation.mqtt;

import io.braid.client.producer.ProducerRecord;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.mqtt.Device.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.config.ConfigResource;

/** Connects a small fleet to the MQTT listeners of all nodes, and compares the stored records with its messages. */
public final class MqttWorkload extends Actor implements Workload {
    private static final String DEFAULT_TOPIC = "mqtt.messages";
    private static final List<String> TOPICS = List.of(DEFAULT_TOPIC, Fleet.ROUTED_TOPIC);
    private static final List<String> STATUSES =
            List.of(Publisher.status("publisher-0"), Publisher.status("publisher-1"));

    private final Fleet fleet = new Fleet(cluster);
    private final List<Device> devices = new ArrayList<>();

    public MqttWorkload(Cluster cluster) {
        super(cluster);
        cluster.set("mqtt.listener={ip}:" + Link.PORT + " mqtt.allow.anonymous=true");
        cluster.set("mqtt.routes=" + Fleet.ROUTED + "=" + Fleet.ROUTED_TOPIC);
    }

    @Override
    public void start() throws Exception {
        SeededRandom random = world.random("mqtt");
        world.await(
                "the brokers to create " + TOPICS,
                () -> TOPICS.stream()
                        .allMatch(topic -> cluster.image().topic(topic).isPresent()));
        if (random.oneIn(2)) {
            grow(random);
        }
        cluster.awaitMetadata(cluster.image().version());
        for (int i = 0; i < 3; i++) {
            String name = "publisher-" + i;
            boolean persistent = i < STATUSES.size();
            add(
                    name,
                    persistent ? Kind.PERSISTENT : Kind.CLEAN,
                    new Publisher(world, fleet, name, persistent),
                    Optional.of(persistent ? STATUSES.get(i) : "fleet/" + name + "/will"));
        }
        for (String name : List.of("subscriber-0", "subscriber-1", "subscriber-2")) {
            add(name, Kind.PERSISTENT, new Subscriber(world, fleet.messages, name), Optional.empty());
        }
        Receipts shared = new Receipts(world, fleet.messages, "the shared subscription");
        for (String name : random.oneIn(2) ? List.of("member-0", "member-1") : List.<String>of()) {
            Role member = new Subscriber(world, fleet.messages, name, shared, "$share/all/", world.random("share"));
            add(name, Kind.PERSISTENT, member, Optional.empty());
        }
        for (String name : List.of("visitor-0", "visitor-1")) {
            add(name, Kind.VISITOR, new Role() {}, Optional.of("fleet/" + name + "/will"));
        }
        watch("watcher");
        world.spawnWriter("commander", () -> sendCommands(random.split()));
    }

    private void add(String name, Kind kind, Role role, Optional<String> willName) {
        devices.add(new Device(cluster, fleet, name, kind, role, willName));
    }

    private void watch(String name) {
        add(name, Kind.CLEAN, new Watcher(world, fleet, name, STATUSES), Optional.empty());
    }

    /** Writes records with Braid's producer. They have no QoS, so a subscription applies its own. */
    private void sendCommands(SeededRandom random) throws InterruptedException {
        try (var producer = Cluster.braidProducer(cluster.bootstrap()).build()) {
            while (world.isWriting()) {
                Message command = fleet.messages.create("fleet/commander/a", 2, false, random);
                command.sequence = Optional.of(command.name);
                producer.send(new ProducerRecord<>(DEFAULT_TOPIC, command.name, command.payload), (stored, failure) -> {
                    command.owed = failure == null;
                });
                Thread.sleep(random.between(1, 2_000));
            }
            producer.flush();
        }
    }

    @Override
    public List<Action> actions() {
        return fleet.grows ? List.of(new Action("add partitions for devices", 15, this::grow)) : List.of();
    }

    private void grow(SeededRandom random) throws InterruptedException {
        var removal = cluster.admin()
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, Fleet.ROUTED_TOPIC),
                        List.of(new AlterConfigOp(
                                new ConfigEntry("key.partitioner", ""), AlterConfigOp.OpType.DELETE))));
        world.succeeds("remove the partitioner of " + Fleet.ROUTED_TOPIC, removal.all());
        int count = cluster.topics.partitions(Fleet.ROUTED_TOPIC).size() + (int) random.between(1, 2);
        var growth = cluster.admin().createPartitions(Map.of(Fleet.ROUTED_TOPIC, NewPartitions.increaseTo(count)));
        world.succeeds("grow " + Fleet.ROUTED_TOPIC + " to " + count, growth.all());
    }

    @Override
    public void verify() throws Exception {
        awaitDevices();
        cluster.topics.awaitReads(this::checkLog);
        Thread.sleep(Watcher.STALE_MS);
        watch("last-watcher");
        awaitDevices();
    }

    private void awaitDevices() throws Exception {
        world.awaitNone(() ->
                devices.stream().flatMap(device -> device.missing().stream()).toList());
    }

    /** Reads the topics, and describes the messages and wills that they lack. */
    private List<String> checkLog() throws Exception {
        Receipts log = new Receipts(world, fleet.messages, "the log");
        for (ConsumerRecord<String, String> record : cluster.topics.read(TOPICS)) {
            world.check(record.value() != null, "an MQTT message is no tombstone", record::toString);
            if (!record.value().isEmpty()) {
                Message message = fleet.messages.find(record.key(), record.value());
                world.check(
                        message.matches(Fleet.ROUTED) == record.topic().equals(Fleet.ROUTED_TOPIC),
                        "a message follows its route",
                        () -> message + " is in " + record.topic());
                if (log.add(message)) {
                    log.requireOrder(message, "MQTT messages are stored in order");
                } else {
                    world.check(!message.storedOnce, "a will or QoS 2 message is stored once", message::toString);
                }
            }
        }
        return log.missing(message -> true);
    }
}
