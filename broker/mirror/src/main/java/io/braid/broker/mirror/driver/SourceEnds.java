package io.braid.broker.mirror.driver;

import io.braid.broker.mirror.promote.PromotionCalls.Partition;
import io.braid.broker.mirror.source.SourceSettings;
import io.braid.broker.mirror.sync.SourceCalls;
import io.braid.image.MirrorLink;
import io.braid.image.MirrorSource;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Reads the source's high watermarks for the promotions of one link. A promotion asks the source itself, because the
 * fetchers' view of idle partitions may be old. Thread-safe; its state belongs to a thread that runs only while needed.
 */
final class SourceEnds implements AutoCloseable {
    private static final int TIMEOUT_MS = 15_000;
    /** The admin client caches the leader of every partition that it has seen, so it is replaced after this many. */
    private static final int PARTITIONS_PER_CLIENT = 50_000;

    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            0,
            1,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("braid-mirror-promotion", true));

    private Optional<Client> client = Optional.empty();
    private int partitionsRead;

    private record Client(MirrorSource source, Admin admin) {}

    /** Implements {@link PromotionCalls#sourceEnds}. */
    CompletableFuture<List<Long>> read(MirrorLink link, List<Partition> partitions) {
        return CompletableFuture.supplyAsync(() -> readNow(link, partitions), thread);
    }

    private List<Long> readNow(MirrorLink link, List<Partition> partitions) {
        Admin admin = admin(link);
        partitionsRead += partitions.size();
        Set<String> names = partitions.stream().map(one -> one.topic().name()).collect(Collectors.toSet());
        Map<String, TopicDescription> topics = new HashMap<>();
        admin.describeTopics(names, new DescribeTopicsOptions().timeoutMs(TIMEOUT_MS))
                .topicNameValues()
                .forEach((name, topic) -> SourceCalls.awaitUnless(
                                "describe the topics", topic, UnknownTopicOrPartitionException.class::isInstance)
                        .ifPresent(found -> topics.put(name, found)));
        Map<TopicPartition, OffsetSpec> existing = partitions.stream()
                .filter(one -> exists(one, topics.get(one.topic().name())))
                .collect(Collectors.toMap(SourceEnds::key, one -> OffsetSpec.latest()));
        var ends = SourceCalls.await(
                "read the end offsets",
                admin.listOffsets(existing, new ListOffsetsOptions().timeoutMs(TIMEOUT_MS))
                        .all());
        return partitions.stream()
                .map(one -> ends.containsKey(key(one)) ? ends.get(key(one)).offset() : -1L)
                .toList();
    }

    /** Returns whether the source still has the partition. A recreated topic does not count. */
    private static boolean exists(Partition partition, TopicDescription atSource) {
        Uuid id = partition.topic().sourceId();
        return atSource != null
                && partition.index() < atSource.partitions().size()
                && (id.equals(Uuid.ZERO_UUID) || id.equals(atSource.topicId()));
    }

    private static TopicPartition key(Partition partition) {
        return new TopicPartition(partition.topic().name(), partition.index());
    }

    private Admin admin(MirrorLink link) {
        MirrorSource source = link.source();
        if (client.isEmpty() || !client.get().source().equals(source) || partitionsRead >= PARTITIONS_PER_CLIENT) {
            closeClient();
            SourceSettings settings = SourceSettings.of(
                    source.bootstrapServers(), source.settings().reveal());
            client = Optional.of(new Client(source, settings.newAdmin(link.name())));
        }
        return client.get().admin();
    }

    private void closeClient() {
        client.ifPresent(old -> old.admin().close(Duration.ZERO));
        client = Optional.empty();
        partitionsRead = 0;
    }

    /** Closes the client after the calls in progress, without waiting. */
    @Override
    public void close() {
        thread.execute(this::closeClient);
        thread.shutdown();
    }
}
