package io.braid.cli.offsets;

import io.braid.cli.connection.ClientOptions;
import java.util.Collection;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/**
 * Looks up log start offsets, log end offsets and offsets by timestamp. Uses Kafka's admin client only if the options
 * require it, because that client fetches the metadata of entire topics, however large. Otherwise uses Braid's own
 * client. Confined to one thread; methods block.
 */
public interface OffsetLookup extends AutoCloseable {
    long LATEST = -1;
    long EARLIEST = -2;

    static OffsetLookup open(ClientOptions options, Admin admin) {
        return options.hasProperties() ? new AdminOffsetLookup(admin) : new ClusterOffsetLookup(options);
    }

    /**
     * Returns an offset for each partition.
     *
     * @param at {@link #LATEST}, {@link #EARLIEST}, or a timestamp to find the first record at or after it; the
     *     offset is negative if there is no such record
     * @param failed receives the partitions that cannot be queried, such as those of a deleted topic; the result
     *     omits them
     */
    Map<TopicPartition, Long> of(
            Collection<TopicPartition> partitions, long at, BiConsumer<TopicPartition, Throwable> failed);

    /**
     * Moves offsets by a number of records, and omits partitions that do not belong to a view. The result is empty if
     * Kafka's admin client is in use, because it does not support this.
     */
    Map<TopicPartition, Long> shiftInViews(Map<TopicPartition, Long> offsets, long records);

    @Override
    void close();
}
