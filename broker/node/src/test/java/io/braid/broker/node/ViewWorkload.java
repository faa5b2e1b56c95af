package io.braid.broker.node;

import static io.braid.broker.node.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A group reads a view while numbered records are written to its topics. Each acknowledged record must reach exactly
 * one member, once and in partition order. Records of other producers are read but ignored.
 */
public final class ViewWorkload implements AutoCloseable {
    private static final String GROUP = "readers";

    /** A partition that the producer writes to. */
    private static final class Written {
        private final TopicPartition to;
        private final AtomicLong acknowledged = new AtomicLong();
        /** Owned by the producer thread. */
        private long next;

        Written(TopicPartition to) {
            this.to = to;
        }
    }

    /** A record as read from the view. */
    private record Found(int shard, long offset, TopicPartition from, String value) {
        static Found of(ConsumerRecord<byte[], byte[]> record) {
            TopicPartition from = new TopicPartition(
                    header(record, "braid.topic"), Integer.parseInt(header(record, "braid.partition")));
            return new Found(
                    record.partition(), record.offset(), from, new String(record.value(), StandardCharsets.UTF_8));
        }

        private static String header(ConsumerRecord<byte[], byte[]> record, String key) {
            return new String(record.headers().lastHeader(key).value(), StandardCharsets.UTF_8);
        }
    }

    private final TestCluster<?> cluster;
    private final String view;
    private final List<Written> written = new CopyOnWriteArrayList<>();
    private final Map<TopicPartition, Queue<Found>> found = new ConcurrentHashMap<>();
    private final Queue<Exception> failed = new ConcurrentLinkedQueue<>();
    private final Thread writer = new Thread(this::write, "writer");
    private final List<Thread> members = new ArrayList<>();
    private volatile boolean stop;
    /** Set once no more records will be acknowledged. */
    private volatile boolean complete;

    /** Creates the view. */
    public ViewWorkload(TestCluster<?> cluster, String view, String prefix) throws Exception {
        this.cluster = cluster;
        this.view = view;
        cluster.admin()
                .createTopics(List.of(
                        new NewTopic(view, Optional.empty(), Optional.empty()).configs(Map.of("view.of", prefix))))
                .all()
                .get();
    }

    /** Creates topics and includes them in all further writes. */
    public void write(int partitions, List<String> topics) throws Exception {
        cluster.admin()
                .createTopics(topics.stream()
                        .map(topic -> new NewTopic(topic, Optional.of(partitions), Optional.empty()))
                        .toList())
                .all()
                .get();
        for (String topic : topics) {
            for (int p = 0; p < partitions; p++) {
                written.add(new Written(new TopicPartition(topic, p)));
            }
        }
    }

    /** Starts the producer and {@code count} group members. */
    public void start(int count) {
        writer.start();
        for (int m = 0; m < count; m++) {
            Thread member = new Thread(this::read, "member-" + m);
            member.start();
            members.add(member);
        }
    }

    private void write() {
        Properties client = NumberedRecords.resilientClient(cluster.bootstrap());
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
            while (!stop) {
                for (Written one : written) {
                    byte[] value = Long.toString(one.next++).getBytes(StandardCharsets.UTF_8);
                    var unused = producer.send(
                            new ProducerRecord<>(one.to.topic(), one.to.partition(), null, value), (where, e) -> {
                                if (e == null) {
                                    one.acknowledged.incrementAndGet();
                                } else {
                                    failed.add(e);
                                }
                            });
                }
                producer.flush();
            }
        } catch (KafkaException e) {
            failed.add(e);
        }
    }

    private KafkaConsumer<byte[], byte[]> consumer(Map<String, String> settings) {
        Properties client = new Properties();
        client.put("bootstrap.servers", cluster.bootstrap());
        client.put("reconnect.backoff.max.ms", "100");
        client.putAll(settings);
        return new KafkaConsumer<>(client, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private void read() {
        Map<String, String> member = Map.of(
                "group.id", GROUP,
                "auto.offset.reset", "earliest",
                "auto.commit.interval.ms", "200",
                "metadata.max.age.ms", "500"); // the metadata refresh discovers new partitions
        try (KafkaConsumer<byte[], byte[]> consumer = consumer(member)) {
            consumer.subscribe(List.of(view));
            while (!complete || found() < acknowledged()) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> {
                    Found one = Found.of(record);
                    found.computeIfAbsent(one.from, from -> new ConcurrentLinkedQueue<>())
                            .add(one);
                });
            }
        } catch (KafkaException e) {
            failed.add(e);
        }
    }

    private long acknowledged() {
        return written.stream().mapToLong(one -> one.acknowledged.get()).sum();
    }

    private long found() {
        return written.stream().mapToLong(one -> found(one.to).size()).sum();
    }

    private Collection<Found> found(TopicPartition from) {
        Queue<Found> some = found.get(from);
        return some == null ? List.of() : some;
    }

    /** Waits until this many more records have been written and read, including at least one from each partition. */
    public void awaitMore(int records) {
        long wanted = acknowledged() + records;
        Map<TopicPartition, Integer> before = new HashMap<>();
        written.forEach(one -> before.put(one.to, found(one.to).size()));
        awaitLong(wanted + " records are written and read")
                .failFast(() -> assertThat(failed).isEmpty())
                .until(() -> acknowledged() >= wanted
                        && found() >= wanted
                        && before.entrySet().stream()
                                .allMatch(one -> found(one.getKey()).size() > one.getValue()));
    }

    /**
     * Waits until the group has committed an offset for every current partition of the view, and returns the offsets.
     */
    public Map<TopicPartition, OffsetAndMetadata> awaitCommitted() {
        return awaitLong("the group has committed for every partition")
                .failFast(() -> assertThat(failed).isEmpty())
                .until(
                        () -> {
                            Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>(cluster.admin()
                                    .listConsumerGroupOffsets(GROUP)
                                    .partitionsToOffsetAndMetadata()
                                    .get());
                            committed.values().removeIf(offset -> offset == null);
                            return committed.size()
                                            == cluster.describe(view)
                                                    .partitions()
                                                    .size()
                                    ? committed
                                    : null;
                        },
                        Objects::nonNull);
    }

    /** Stops writing, waits until all records have been read, and verifies them. */
    public void finish() throws InterruptedException {
        stop = true;
        writer.join();
        complete = true;
        for (Thread member : members) {
            member.join();
        }
        assertThat(failed).isEmpty();
        for (Written one : written) {
            List<Long> numbers = found(one.to).stream()
                    .sorted(Comparator.comparingLong(Found::offset))
                    .map(each -> Long.parseLong(each.value))
                    .toList();
            assertThat(numbers)
                    .as(one.to.toString())
                    .isEqualTo(
                            LongStream.range(0, one.acknowledged.get()).boxed().toList());
        }
    }

    /** Returns the values that the view has delivered from a partition, in order. */
    public List<String> values(TopicPartition from) {
        return found(from).stream()
                .sorted(Comparator.comparingLong(Found::offset))
                .map(Found::value)
                .toList();
    }

    /**
     * Checks that a consumer that resumes from committed offsets receives the same records as the group did, at the
     * same offsets. Call it after {@link #finish}.
     */
    public void checkFrom(Map<TopicPartition, OffsetAndMetadata> committed) {
        List<Found> again = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer = consumer(Map.of("auto.offset.reset", "none"))) {
            consumer.assign(committed.keySet());
            committed.forEach(consumer::seek);
            Map<TopicPartition, Long> ends = consumer.endOffsets(committed.keySet());
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> again.add(Found.of(record)));
            }
        }
        Comparator<Found> order = Comparator.comparingInt(Found::shard).thenComparingLong(Found::offset);
        List<Found> expected = found.values().stream()
                .flatMap(Collection::stream)
                .filter(one -> {
                    OffsetAndMetadata from = committed.get(new TopicPartition(view, one.shard));
                    return from != null && one.offset >= from.offset();
                })
                .sorted(order)
                .toList();
        assertThat(again.stream().sorted(order).toList()).isEqualTo(expected);
    }

    /** Stops the threads. */
    @Override
    public void close() {
        stop = true;
        complete = true;
        writer.interrupt();
        members.forEach(Thread::interrupt);
    }
}
