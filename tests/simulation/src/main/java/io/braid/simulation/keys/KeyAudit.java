package io.braid.simulation.keys;

import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.keys.KeyQuery;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Compares reads by key, listings and reads by header with full scans of topics that no longer receive records. Runs in the operator's process. */
public record KeyAudit(Cluster cluster) {
    /** The number of keys of each topic whose entire history is read. */
    private static final int HISTORIES = 6;

    /** Checks the topics with {@code key.index} that other workloads have written, or that were restored or copied. */
    public void verify(String... prefixes) throws Exception {
        verify(indexed(prefixes));
    }

    List<KeyedTopic> indexed(String... prefixes) {
        List<KeyedTopic> topics = new ArrayList<>();
        for (String prefix : prefixes) {
            for (TopicImage topic : cluster.image().topicsWithPrefix(prefix)) {
                if (isIndexed(topic)) {
                    topics.add(new KeyedTopic(cluster, topic, false));
                    cluster.world.tally.count("key reads: topics of " + cluster.name + " named " + prefix + "*");
                }
            }
        }
        return topics;
    }

    boolean isIndexed(TopicImage topic) {
        return "true".equals(cluster.image().settings(topic).get("key.index"));
    }

    /** Reads by key between two scans. Every read must eventually succeed. */
    void verify(List<KeyedTopic> topics) throws Exception {
        if (topics.isEmpty()) {
            return;
        }
        World world = cluster.world;
        List<Object> leaders = leaders(topics);
        Set<KeyedWrite> kept = scan(topics);
        long fromUs = world.timeline.nowUs();
        List<BiConsumer<Set<KeyedWrite>, Set<KeyedWrite>>> comparisons = new ArrayList<>();
        world.run("key-auditor", "the final reads by key", () -> {
            SeededRandom random = world.random("key audit");
            KeyClient client = new KeyClient(cluster.bootstrap(), topics, random);
            for (KeyedTopic topic : topics) {
                read(client, topic, random);
                comparisons.add(new IndexReads(client, random).audit(topic));
            }
        });

        long untilUs = world.timeline.nowUs();
        Set<KeyedWrite> later = scan(topics);
        // Each replica compacts separately, so a new leader may have other records.
        boolean stable = leaders.equals(leaders(topics));
        if (stable) {
            comparisons.forEach(comparison -> comparison.accept(kept, later));
        }
        kept.retainAll(later);
        for (KeyedTopic topic : topics) {
            topic.onKept(new KeyedTopic.Kept(stable ? kept : Set.of(), fromUs, untilUs));
            topic.checks.forEach(Runnable::run);
        }
    }

    private List<Object> leaders(List<KeyedTopic> topics) {
        List<Object> all = new ArrayList<>();
        for (KeyedTopic topic : topics) {
            TopicImage image = topic.image();
            IntStream.range(0, image.partitionCount()).forEach(partition -> {
                ShardImage shard = cluster.image().shardOf(image, partition);
                all.add(List.of(shard.id(), shard.leaderEpoch(), image.storedAs(partition)));
            });
        }
        return all;
    }

    private static void read(KeyClient client, KeyedTopic topic, SeededRandom random) throws Exception {
        List<String> keys = new ArrayList<>(topic.keys());
        keys.add("never written");
        for (int done = 0; done < keys.size(); ) {
            done += client.read(topic, KeyClient.latest(topic, keys.subList(done, keys.size())))
                    .map(result -> result.pages().size())
                    .orElse(0);
        }
        for (int i = 0; i < HISTORIES; i++) {
            // A key's chance grows with its history.
            String key = keys.size() == 1 ? keys.get(0) : random.pick(topic.writes()).key;
            KeyQuery query = i % 2 == 0 ? KeyClient.history(topic, key) : client.anyHistory(topic, key);
            while (client.readPages(topic, query, 10).isEmpty()) {
                Thread.sleep(100);
            }
        }
    }

    /** Waits for all transactions, reads the committed records, and checks that only permitted ones are gone. */
    Set<KeyedWrite> scan(List<KeyedTopic> topics) throws Exception {
        Map<String, KeyedTopic> byName = new HashMap<>();
        topics.forEach(topic -> byName.put(topic.name, topic));
        Map<TopicPartition, Long> ends = offsets(topics, OffsetSpec.latest());
        for (KeyedTopic topic : topics) {
            topic.writes().stream()
                    .filter(write -> write.offset >= 0)
                    .forEach(write ->
                            ends.merge(new TopicPartition(topic.name, write.partition), write.offset + 1, Math::max));
        }
        Set<KeyedWrite> found = new HashSet<>();
        cluster.world.spawn("key-scanner", () -> {
            var consumer = cluster.kafkaConsumer(
                    "auto.offset.reset=earliest",
                    "isolation.level=read_committed",
                    "fetch.max.wait.ms=100",
                    "request.timeout.ms=5000",
                    "default.api.timeout.ms=150000",
                    "allow.auto.create.topics=false");
            consumer.assign(List.copyOf(ends.keySet()));
            while (!ends.isEmpty()) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                    if (record.key() != null) {
                        found.add(byName.get(record.topic()).onScanned(sighting(record)));
                    }
                }
                ends.entrySet().removeIf(end -> consumer.position(end.getKey()) >= end.getValue());
            }
        });
        cluster.world.awaitNone(() ->
                ends.entrySet().stream().map(end -> "a scan to reach " + end).toList());
        List<KeyedTopic> foreign = topics.stream().filter(topic -> !topic.owned).toList();
        offsets(foreign, OffsetSpec.earliest())
                .forEach((at, start) -> byName.get(at.topic()).permitLogStart(at.partition(), start, 0));
        for (KeyedTopic topic : topics) {
            for (KeyedWrite write : topic.writes()) {
                write.decidedUs = Math.min(write.decidedUs, topic.nowUs());
                topic.check(
                        !write.isCommitted() || found.contains(write) || topic.mayBeGone(write, 0, topic.nowUs()),
                        "a scan finds every record that was acknowledged or read by key",
                        write::toString);
            }
        }
        return found;
    }

    private static KeyedTopic.Sighting sighting(ConsumerRecord<String, String> record) {
        return new KeyedTopic.Sighting(
                record.key(),
                record.partition(),
                record.offset(),
                record.timestamp(),
                record.value(),
                record.headers());
    }

    private Map<TopicPartition, Long> offsets(List<KeyedTopic> topics, OffsetSpec spec) throws Exception {
        Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
        topics.forEach(topic -> cluster.topics.partitions(topic.name).forEach(at -> wanted.put(at, spec)));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        cluster.world.await("the offsets of the indexed topics", () -> {
            var listed = cluster.admin().listOffsets(wanted).all();
            if (cluster.world.succeeds("listing offsets", listed)) {
                listed.get().forEach((partition, result) -> offsets.put(partition, result.offset()));
            }
            return offsets.size() == wanted.size();
        });
        return offsets;
    }
}
