package io.braid.cli.groups;

import io.braid.cli.connection.Chunks;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.Failure;
import io.braid.cli.offsets.OffsetLookup;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Reads and writes the offsets of groups with an admin client. Confined to one thread; methods block. */
public final class GroupsClient implements AutoCloseable {

    /** The timeouts are long because all offsets of a group, possibly a million, arrive in one response. */
    public static final Map<String, Object> LONG_TIMEOUTS = Map.of(
            AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG,
            240_000,
            AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG,
            120_000);

    private final Consumer<String> failures;
    private final Admin admin;
    private final ClientOptions options;
    private OffsetLookup logs; // opened on the first offset lookup

    /** @param failures receives the problems that do not end the command */
    GroupsClient(ClientOptions options, Consumer<String> failures) {
        this.failures = failures;
        this.admin = Admin.create(options.connected(LONG_TIMEOUTS));
        this.options = options;
    }

    public Admin admin() {
        return admin;
    }

    /** Returns the partitions for which the group has a committed offset, in partition order. */
    List<TopicPartition> partitionsOf(String group) {
        var found = KafkaFutures.await(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata(group));
        return found.keySet().stream()
                .filter(partition -> found.get(partition) != null)
                .sorted(Chunks.PARTITION_ORDER)
                .toList();
    }

    /** Returns the group's committed offsets for the given partitions, in partition order. Omits partitions without one. */
    Map<TopicPartition, Long> committed(String group, Collection<TopicPartition> partitions) {
        ListConsumerGroupOffsetsSpec some = new ListConsumerGroupOffsetsSpec().topicPartitions(partitions);
        Map<TopicPartition, OffsetAndMetadata> found = KafkaFutures.await(
                admin.listConsumerGroupOffsets(Map.of(group, some)).partitionsToOffsetAndMetadata(group));
        return offsetsOf(found, OffsetAndMetadata::offset);
    }

    /** Returns the offsets of an admin client's result in partition order, without those that it reports as null. */
    public static <T> Map<TopicPartition, Long> offsetsOf(Map<TopicPartition, T> found, ToLongFunction<T> offset) {
        Map<TopicPartition, Long> offsets = new TreeMap<>(Chunks.PARTITION_ORDER);
        found.forEach((partition, value) -> {
            if (value != null) {
                offsets.put(partition, offset.applyAsLong(value));
            }
        });
        return offsets;
    }

    void commit(String group, Map<TopicPartition, OffsetAndMetadata> offsets) {
        KafkaFutures.await(admin.alterConsumerGroupOffsets(group, offsets).all());
    }

    /**
     * Looks up an offset for each partition. A partition that cannot be queried, for example because its topic was
     * deleted, is reported and omitted.
     *
     * @param at see {@link OffsetLookup#of}
     */
    Map<TopicPartition, Long> offsets(Collection<TopicPartition> partitions, long at) {
        return logs().of(
                        partitions,
                        at,
                        (partition, failure) -> failures.accept(partition + ": " + Failure.oneLine(failure)));
    }

    /** See {@link OffsetLookup#shiftInViews}. */
    Map<TopicPartition, Long> shiftInViews(Map<TopicPartition, Long> offsets, long records) {
        return logs().shiftInViews(offsets, records);
    }

    private OffsetLookup logs() {
        if (logs == null) {
            logs = OffsetLookup.open(options, admin);
        }
        return logs;
    }

    @Override
    public void close() {
        if (logs != null) {
            logs.close();
        }
        admin.close();
    }
}
