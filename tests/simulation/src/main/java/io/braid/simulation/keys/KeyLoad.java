package io.braid.simulation.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.client.RecordHeader;
import io.braid.client.producer.CompressionCodec;
import io.braid.client.producer.KeyAppendResult;
import io.braid.client.producer.KeyConflictException;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerBuilder;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.RecordMetadata;
import io.braid.client.producer.TransactionalProducer;
import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.keys.KeyPage;
import io.braid.protocol.keys.KeyPartitioner;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyVersion;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.keys.KeyedWrite.Transaction;
import io.braid.simulation.ledger.Write.Decision;
import io.braid.simulation.records.GatewayWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownServerException;

/** The clients of the keyed topics. In each round, all of them use the same topic, and mostly the same key. */
final class KeyLoad extends Actor {
    private static final List<String> KEYS = List.of("", "a", "b", "ab", "\u00e4/" + "long".repeat(130));
    private static final int ROUND_MS = 300;
    private static final Duration DELIVERY = Duration.ofSeconds(10);

    private final List<KeyedTopic> topics;
    private final String name;
    private final SeededRandom random;
    private final String bootstrap;

    /** One client's work in one round. */
    private interface Round {
        void run(KeyedTopic topic, String key) throws Exception;
    }

    /** The version that a writer has, and the position up to which it has read. */
    private record Known(KeyVersion version, Cursor position) {}

    /** @param topics all topics so far, including deleted ones */
    KeyLoad(Cluster cluster, List<KeyedTopic> topics, String name) {
        super(cluster);
        this.topics = topics;
        this.name = name;
        random = world.random(name);
        bootstrap = world.has("gateways") && random.oneIn(3) ? GatewayWorkload.bootstrap(cluster) : cluster.bootstrap();
    }

    /** Takes part in a share of the rounds. A topic is not deleted while a writer uses it. */
    private void repeat(int percent, boolean writes, Round body) throws Exception {
        while (world.isWriting()) {
            SeededRandom round = world.random("key round " + world.nowMs() / ROUND_MS);
            String topicName = round.pick(KeyWorkload.TOPICS);
            KeyedTopic topic = topics.stream()
                    .filter(each -> each.name.equals(topicName))
                    .reduce((older, newer) -> newer)
                    .orElseThrow();
            if (random.percent(percent) && (topic.writable || !writes)) {
                topic.writers += writes ? 1 : 0;
                try {
                    body.run(topic, round.pick(KEYS));
                } finally {
                    topic.writers -= writes ? 1 : 0;
                }
            }
            Thread.sleep(ROUND_MS - world.nowMs() % ROUND_MS + random.below(10));
        }
    }

    void keepReading() throws Exception {
        KeyClient client = new KeyClient(bootstrap, topics, random);
        repeat(100, false, (topic, key) -> {
            Thread.sleep(random.below(40));
            KeyQuery query = client.anyHistory(topic, random.oneIn(3) ? random.pick(KEYS) : key);
            Optional<KeyPage> page = client.readPages(topic, query, 3);
            if (page.isPresent() && random.oneIn(3)) {
                client.readPages(topic, query.from(page.get().next()).backward(random.nextBoolean()), 2);
            } else if (random.oneIn(3)) {
                List<String> keys = new ArrayList<>(KEYS);
                Stream.generate(this::rareKey).limit(random.below(20)).forEach(keys::add);
                client.read(topic, KeyClient.latest(topic, keys).withLimits(1, query.maxBytes()));
            }
        });
    }

    void keepSearching() throws Exception {
        IndexReads reads = new IndexReads(new KeyClient(bootstrap, topics, random), random);
        repeat(20, false, (topic, key) -> {
            if (random.nextBoolean()) {
                reads.list(topic, random.pick(List.of("", "a", "rare-1")));
            } else {
                reads.byHeader(topic, random.pick(KeyedWrite.GROUPS));
            }
        });
    }

    private String rareKey() {
        return "rare-" + random.below(100);
    }

    private List<KeyedWrite> burst(KeyedTopic topic, String key, Transaction transaction) {
        List<KeyedWrite> writes = new ArrayList<>(List.of(newWrite(topic, key, transaction)));
        for (int left = random.below(random.oneIn(6) ? 60 : 4); left > 0; left--) {
            writes.add(newWrite(topic, random.oneIn(3) ? random.pick(KEYS) : rareKey(), transaction));
        }
        return writes;
    }

    private KeyedWrite newWrite(KeyedTopic topic, String key, Transaction transaction) {
        String value = random.oneIn(10) ? null : name + "x".repeat(random.below(random.oneIn(30) ? 10_000 : 100));
        return topic.newWrite(key, value, transaction);
    }

    /** Some timestamps are out of order. */
    private long timestampMs() {
        return System.currentTimeMillis() - (random.oneIn(4) ? random.below(1_000) : 0);
    }

    /** Writes with Kafka's producer, whose partitioner often disagrees with the topic's and with other producers. */
    void keepWritingWithKafka() throws Exception {
        var producer = cluster.kafkaProducer(
                "bootstrap.servers=" + bootstrap,
                "compression.type=" + random.pick(List.of("none", "gzip", "lz4", "snappy", "zstd")),
                "batch.size=" + (1 << 18),
                "max.block.ms=3000",
                "request.timeout.ms=3000",
                "delivery.timeout.ms=" + DELIVERY.toMillis());
        repeat(50, true, (topic, key) -> {
            KeyPlacement placement = topic.image().keyPlacement();
            if (!placement.hasHomes() || random.oneIn(4)) {
                KeyPartitioner partitioner = random.pick(KeyWorkload.PARTITIONERS);
                placement = new KeyPlacement(partitioner, placement.partitionCount(), 0);
            }
            for (KeyedWrite write : burst(topic, key, null)) {
                write.partition = placement.home(write.key.getBytes(UTF_8));
                var record = new org.apache.kafka.clients.producer.ProducerRecord<>(
                        topic.name, write.partition, timestampMs(), write.key, write.value);
                record.headers().add(KeyedWrite.ID, write.idBytes()).add(KeyedWrite.GROUP, write.groupBytes());
                var unused = producer.send(
                        record,
                        (stored, failure) -> onResult(
                                topic,
                                write,
                                failure == null
                                        ? new RecordMetadata(topic.name, stored.partition(), stored.offset(), -1)
                                        : null,
                                failure));
            }
            producer.flush();
        });
    }

    private void onResult(KeyedTopic topic, KeyedWrite write, RecordMetadata stored, Throwable failure) {
        if (failure == null) {
            topic.onAcknowledged(write, stored.partition(), stored.offset());
        } else {
            world.log(write + " failed: " + failure);
            topic.check(
                    !(failure instanceof UnknownServerException),
                    "a write fails only for a known cause",
                    () -> write + ": " + failure);
            world.tally.count("keyed writes failed: " + failure.getClass().getSimpleName());
            write.failedUs = topic.nowUs();
        }
    }

    private ProducerBuilder<String, String> producer() {
        return Cluster.braidProducer(bootstrap)
                .client(client -> client.requestTimeout(KeyClient.TIMEOUT))
                .deliveryTimeout(DELIVERY)
                .maxBlock(KeyClient.TIMEOUT)
                .compression(random.oneIn(3) ? random.pick(List.of(CompressionCodec.values())) : CompressionCodec.NONE);
    }

    private ProducerRecord<String, String> record(KeyedTopic topic, KeyedWrite write) {
        return new ProducerRecord<>(
                topic.name,
                OptionalInt.empty(),
                OptionalLong.of(timestampMs()),
                write.key,
                write.value,
                List.of(
                        new RecordHeader(KeyedWrite.ID, write.idBytes()),
                        new RecordHeader(KeyedWrite.GROUP, write.groupBytes())));
    }

    /** Commits and aborts transactions, and leaves some open for a while or until they time out. */
    void keepTransacting() throws Exception {
        while (world.isWriting()) {
            try (var producer =
                    producer().transactionTimeout(Duration.ofSeconds(3)).buildTransactional(name)) {
                repeat(30, true, (topic, key) -> transact(producer, topic, key));
            } catch (KafkaException | IllegalStateException e) {
                world.log("replaces its producer: " + e);
                Thread.sleep(200);
            }
        }
    }

    private void transact(TransactionalProducer<String, String> producer, KeyedTopic topic, String key)
            throws InterruptedException {
        producer.begin();
        Transaction transaction = new Transaction();
        List<KeyedWrite> writes = burst(topic, key, transaction);
        try {
            writes.forEach(write ->
                    producer.send(record(topic, write), (stored, failure) -> onResult(topic, write, stored, failure)));
            Thread.sleep(random.oneIn(20) ? 3_500 : random.below(random.oneIn(3) ? 1_500 : 30));
            if (!random.oneIn(3)) {
                transaction.decision = Decision.UNKNOWN;
                producer.commit();
                transaction.decision = Decision.COMMITTED;
                writes.forEach(write -> write.visibleUs = Math.min(write.visibleUs, topic.nowUs()));
                return;
            }
        } catch (KafkaException e) {
            world.log("the transaction failed: " + e);
        } finally {
            transaction.decision = transaction.decision == Decision.OPEN ? Decision.ABORTED : transaction.decision;
        }
        producer.abort();
        topic.check(transaction.decision != Decision.COMMITTED, "transactions are atomic", writes::toString);
        transaction.decision = Decision.ABORTED;
    }

    /** Appends as an event store does: reads the new records of a key, and appends at its version. */
    void keepAppending() throws Exception {
        KeyClient client = new KeyClient(bootstrap, topics, random);
        Producer<String, String> producer = producer().build();
        Map<List<String>, Known> known = new HashMap<>();
        repeat(80, true, (topic, key) -> {
            if (random.oneIn(8)) {
                append(producer, topic, random.nextBoolean() ? key : rareKey(), Optional.empty());
                return;
            }
            List<String> entity = List.of(topic.name, key);
            Optional<Known> last = Optional.ofNullable(known.get(entity));
            // Without a read, the version may be from another placement or from a deleted topic.
            if (last.isEmpty() || !random.oneIn(4)) {
                last = catchUp(client, topic, key, last);
            }
            if (last.isPresent()) {
                Optional<KeyVersion> next = append(producer, topic, key, last);
                known.put(entity, new Known(next.orElse(last.get().version), last.get().position));
                if (next.isPresent() && random.oneIn(3)) {
                    client.read(topic, KeyClient.latest(topic, List.of(key)));
                }
            }
        });
    }

    /** Appends once to each topic with homes, which must eventually succeed. */
    void appendToAll(List<KeyedTopic> current) throws Exception {
        KeyClient client = new KeyClient(bootstrap, topics, random);
        Producer<String, String> producer = producer().build();
        for (KeyedTopic topic : current) {
            String key = random.pick(KEYS);
            while (topic.image().keyPlacement().hasHomes()) {
                Optional<Known> last = catchUp(client, topic, key, Optional.empty());
                if (last.isPresent() && append(producer, topic, key, last).isPresent()) {
                    break;
                }
                Thread.sleep(ROUND_MS);
            }
        }
    }

    private static Optional<Known> catchUp(KeyClient client, KeyedTopic topic, String key, Optional<Known> last)
            throws InterruptedException {
        KeyQuery all = KeyClient.history(topic, key);
        KeyQuery query = last.filter(known -> known.position.topicId().equals(topic.id))
                .map(known -> all.from(known.position))
                .orElse(all);
        return client.readPages(topic, query, Integer.MAX_VALUE)
                .flatMap(page -> page.version().map(version -> new Known(version, page.next())));
    }

    /** Appends at a version, or else if the key is absent. Returns the new version after a success. */
    private Optional<KeyVersion> append(
            Producer<String, String> producer, KeyedTopic topic, String key, Optional<Known> known)
            throws InterruptedException {
        List<KeyedWrite> batch = Stream.generate(() -> newWrite(topic, key, null))
                .limit(random.between(1, 2))
                .toList();
        var records = batch.stream().map(write -> record(topic, write)).toList();
        AppendCheck check = new AppendCheck(
                topic,
                batch,
                known.map(Known::version),
                known.map(last -> last.position.offsets()).orElse(Map.of()));
        topic.checks.add(check);
        try {
            KeyAppendResult result = known.map(last -> producer.sendIfVersionIs(last.version.toString(), records))
                    .orElseGet(() -> producer.sendIfAbsent(records))
                    .get();
            for (int i = 0; i < batch.size(); i++) {
                onResult(topic, batch.get(i), result.records().get(i), null);
            }
            Optional<KeyVersion> version = Optional.of(KeyVersion.parse(result.version()));
            check.onDecided(version);
            return version;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof KeyConflictException conflict) {
                check.onDecided(conflict.currentVersion().map(KeyVersion::parse));
            } else {
                batch.forEach(write -> onResult(topic, write, null, e.getCause()));
            }
            // Every error except a timeout promises that nothing was appended.
            for (KeyedWrite write : batch) {
                write.rejected = !(e.getCause() instanceof TimeoutException);
                topic.check(
                        !write.rejected || write.offset < 0,
                        "a rejected record is not stored",
                        () -> write + ": " + e.getCause());
            }
            return Optional.empty();
        }
    }
}
