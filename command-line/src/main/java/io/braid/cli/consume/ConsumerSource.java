package io.braid.cli.consume;

import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.offsets.ViewShifts;
import io.braid.client.ClusterClient;
import io.braid.client.KeyReads;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerBuilder;
import io.braid.client.consumer.ConsumerConfig;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.protocol.keys.KeyPage;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.watch.WatchApi;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.TimeoutException;

/** Reads records with Braid's consumer. */
final class ConsumerSource implements RecordSource {
    /** Narrower topics are fetched by offset, which stops exactly at their end offsets. */
    static final int SCAN_THRESHOLD = TopicReader.CHUNK_SIZE + 1;

    /** The time for the client to switch from a gateway that does not forward scans to the brokers. */
    private static final Duration DIRECT_ROUTE_WAIT = Duration.ofSeconds(2);

    private static final Duration KEY_READ_TIMEOUT = Duration.ofSeconds(60);

    private final ConsumerConfig config;
    private final Consumer<byte[], byte[]> consumer;
    private ClusterClient cluster; // opened on first use

    ConsumerSource(ConsumerBuilder<byte[], byte[]> builder) {
        this.config = builder.config();
        this.consumer = builder.build();
    }

    Consumer<byte[], byte[]> consumer() {
        return consumer;
    }

    private ClusterClient cluster() {
        if (cluster == null) {
            cluster = ClusterClient.open(config.client());
        }
        return cluster;
    }

    /** Queries a broker directly unless auto-creation is on, because the consumer would wait for a missing topic. */
    @Override
    public List<OptionalInt> partitionCounts(List<String> topics) {
        if (config.client().autoCreateTopics()) {
            return topics.stream()
                    .map(topic -> OptionalInt.of(consumer.partitionCount(topic)))
                    .toList();
        }
        List<CompletableFuture<OptionalInt>> counts =
                topics.stream().map(cluster()::countPartitions).toList();
        return counts.stream().map(KafkaFutures::await).toList();
    }

    /**
     * Returns the address of a broker that supports scans, if the partitions exceed one chunk and scans would leave at
     * most one chunk to fetch by offset.
     */
    Optional<String> scanAddress(PartitionList partitions) {
        if (partitions.size() <= TopicReader.CHUNK_SIZE
                || partitions.countInTopicsBelow(SCAN_THRESHOLD) > TopicReader.CHUNK_SIZE
                || !config.rack().isEmpty()) {
            return Optional.empty();
        }
        long deadlineNs = System.nanoTime()
                + Math.min(
                        DIRECT_ROUTE_WAIT.toNanos(),
                        config.client().requestTimeout().toNanos() / 2);
        return KafkaFutures.await(cluster().ask("its APIs", link -> {
            boolean scans = link.versions().speaks(ScanApis.SCAN_FETCH);
            if (!scans
                    && !link.versions().speaks(WatchApi.KEY)
                    && link.versions().speaks(WatchApi.DIRECT_KEY)
                    && System.nanoTime() - deadlineNs < 0) {
                return CompletableFuture.failedFuture(new NetworkException("the client still uses the gateway"));
            }
            return CompletableFuture.completedFuture(
                    scans ? Optional.of(link.node().address()) : Optional.empty());
        }));
    }

    /** Returns whether the topic's index has the header of a query, if it has one. Waits for a build. */
    boolean hasHeaderOf(KeyQuery query) {
        try {
            if (!query.header().isEmpty()) {
                readKey(query.backward(true).withLimits(1, 1));
            }
            return true;
        } catch (InvalidConfigurationException | TimeoutException e) {
            return false;
        }
    }

    /** Reads a page of one key from the topic's index. */
    KeyPage readKey(KeyQuery query) {
        return KafkaFutures.await(KeyReads.read(cluster(), query, KEY_READ_TIMEOUT))
                .page();
    }

    @Override
    public void assign(Collection<TopicPartition> partitions) {
        consumer.assign(partitions);
    }

    @Override
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions) {
        return consumer.beginningOffsets(partitions);
    }

    @Override
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return consumer.endOffsets(partitions);
    }

    @Override
    public Map<TopicPartition, Long> offsetsAt(Collection<TopicPartition> partitions, long timestampMs) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        consumer.offsetsForTimes(partitions.stream().collect(Collectors.toMap(p -> p, p -> timestampMs)))
                .forEach((partition, found) -> offsets.put(partition, found.offset()));
        return offsets;
    }

    @Override
    public Map<TopicPartition, Long> rewindInViews(Map<TopicPartition, Long> offsets, long records) {
        return ViewShifts.shift(cluster(), config.isolation(), offsets, -records);
    }

    @Override
    public void seek(TopicPartition partition, long offset) {
        consumer.seek(partition, offset);
    }

    @Override
    public Iterable<ConsumerRecord<byte[], byte[]>> poll(Duration timeout) {
        return consumer.poll(timeout);
    }

    @Override
    public long position(TopicPartition partition) {
        return consumer.position(partition);
    }

    @Override
    public void close() {
        if (cluster != null) {
            cluster.close();
        }
        consumer.close();
    }
}
