package io.braid.simulation.coordinators;

import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.OffsetReset;
import io.braid.client.consumer.RebalanceListener;
import io.braid.client.consumer.group.GroupProtocol;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.World;
import io.braid.simulation.kernel.SimProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.UnreleasedInstanceIdException;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A consumer of Braid or kafka-clients that reads the shared topics in a group, and commits automatically. */
final class GroupMember extends Actor {
    static final String PREFIX = "member-";
    static final int SESSION_MS = 6_000;
    static final int HEARTBEAT_MS = 1_000;
    private static final String PATTERN = "app\\..*";

    /** Braid's consumers scan if the group is {@code SCANNING}, and at random if it is {@code MIXED}. */
    enum Style {
        CLASSIC,
        CONSUMER,
        MIXED,
        SCANNING
    }

    /** The choices that all members of a group share. */
    record Settings(String group, Style style, boolean byPattern, boolean fromLatest) {}

    final SimProcess process;
    boolean leaving;
    boolean hasRead;
    private final Settings settings;
    private final GroupProgress progress;
    private final SeededRandom random;
    private final List<String> topics;
    private final boolean classic;
    private final Optional<String> instanceId;

    GroupMember(Cluster cluster, Settings settings, GroupProgress progress, String name, Optional<String> instanceId) {
        super(cluster);
        this.settings = settings;
        this.progress = progress;
        this.instanceId = instanceId;
        random = world.random(name);
        topics = cluster.ledger.sharedNames();
        classic = settings.style == Style.CLASSIC || (settings.style == Style.MIXED && random.oneIn(2));
        process = world.spawn(name, this::run);
    }

    private void run() throws InterruptedException {
        boolean braid = settings.style == Style.SCANNING || random.oneIn(2);
        world.log("joins " + settings + " braid=" + braid + " classic=" + classic + " as " + instanceId);
        try {
            if (braid) {
                runBraid();
            } else {
                runKafka();
            }
        } catch (FencedInstanceIdException | UnreleasedInstanceIdException e) {
            world.log("exits: " + e);
            world.tally.count("static members rejected");
        }
    }

    private void runBraid() throws InterruptedException {
        var builder = Consumer.builder(cluster.bootstrap(), Deserializer.string(), Deserializer.string())
                .isolation(IsolationLevel.READ_COMMITTED)
                .offsetReset(settings.fromLatest ? OffsetReset.latest() : OffsetReset.earliest())
                .group(settings.group, group -> {
                    instanceId.ifPresent(group::instanceId);
                    if (classic) {
                        group.protocol(GroupProtocol.CLASSIC)
                                .sessionTimeout(Duration.ofMillis(SESSION_MS))
                                .heartbeatInterval(Duration.ofMillis(HEARTBEAT_MS));
                    }
                });
        if (settings.style == Style.SCANNING || (settings.style == Style.MIXED && random.oneIn(2))) {
            builder.scanThreshold(1);
        }
        Consumer<String, String> consumer = builder.build();
        if (settings.byPattern && !classic) {
            consumer.subscribeMatching(PATTERN, new RebalanceListener() {});
        } else {
            consumer.subscribe(topics);
        }
        poll(
                () -> consumer.poll(Duration.ofSeconds(1))
                        .forEach(one -> onRecord(one.topic(), one.partition(), one.offset(), one.value())),
                consumer::close);
    }

    private void runKafka() throws InterruptedException {
        Map<String, Object> config =
                cluster.clientSettings("group.id=" + settings.group, "isolation.level=read_committed");
        config.put("auto.offset.reset", settings.fromLatest ? "latest" : "earliest");
        instanceId.ifPresent(id -> config.put("group.instance.id", id));
        config.putAll(
                classic
                        ? Map.of(
                                "session.timeout.ms",
                                SESSION_MS,
                                "heartbeat.interval.ms",
                                HEARTBEAT_MS,
                                "max.poll.interval.ms",
                                World.JOIN_TIMEOUT_MS)
                        : Map.of(
                                "group.protocol",
                                "consumer",
                                "group.remote.assignor",
                                random.oneIn(3) ? "range" : "uniform"));
        // By default, a classic group notices added partitions only after five minutes.
        config.put("metadata.max.age.ms", SESSION_MS);
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        if (settings.byPattern && !classic) {
            consumer.subscribe(new SubscriptionPattern(PATTERN));
        } else {
            consumer.subscribe(topics);
        }
        poll(
                () -> consumer.poll(Duration.ofSeconds(1))
                        .forEach(one -> onRecord(one.topic(), one.partition(), one.offset(), one.value())),
                consumer::close);
    }

    private void poll(Runnable poll, Runnable close) throws InterruptedException {
        while (!leaving) {
            pollDespiteCorruption(poll);
            Thread.sleep(random.below(600));
        }
        close.run();
    }

    private void onRecord(String topic, int partition, long offset, String value) {
        if (topics.contains(topic)) {
            progress.onRecord(topic, partition, offset, value);
            hasRead = true;
        }
    }
}
