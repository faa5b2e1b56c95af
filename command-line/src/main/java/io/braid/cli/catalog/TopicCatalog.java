package io.braid.cli.catalog;

import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Progress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/**
 * Streams the topics of a cluster in name order, independently of the client library. Confined to one thread. Every
 * method may block, and throws the cause of a failed request.
 */
public interface TopicCatalog extends AutoCloseable {

    /**
     * An entry in the topic list.
     *
     * @param viewOf the prefix of the topics that a view covers; empty for other topics, or if the client library
     *     does not report it
     */
    record Listing(String name, Uuid id, boolean internal, Optional<String> viewOf) {}

    /** The topic-level fields, which are reported before the partitions. */
    record Summary(Listing topic, int partitions, int replicationFactor, Map<String, String> settings) {}

    /** A partition. The leader is -1 if there is none. */
    record Partition(int number, int leader, List<Integer> replicas, List<Integer> isr) {}

    /** Receives topic descriptions, one topic at a time. */
    interface Visitor {
        void onTopic(Summary topic);

        /** Receives the next partition of the current topic. */
        void onPartition(Partition partition);

        /** Marks the end of the current topic. */
        void onEnd();

        /** Reports a requested topic that cannot be described. */
        void onFailure(String topic, Throwable reason);
    }

    /** Lists all topics whose names start with {@code prefix}, including internal topics. */
    void list(String prefix, Consumer<Listing> each);

    /** Like {@link #list}, without internal topics. */
    default void listExternal(String prefix, Consumer<Listing> each) {
        list(prefix, topic -> {
            if (!topic.internal()) {
                each.accept(topic);
            }
        });
    }

    /** Like {@link #list}, with the partition count and replication factor of each topic, but without settings. */
    void summarize(String prefix, Consumer<Summary> each);

    /**
     * Describes topics.
     *
     * @param names the topics, or empty for all topics that start with {@code prefix}
     * @param allSettings whether to include configs that have their default value
     */
    void describe(Collection<String> names, String prefix, boolean allSettings, Visitor visitor);

    /**
     * Returns the partition count of a topic.
     *
     * @throws CliException if the topic does not exist
     */
    default int partitionCount(String topic) {
        return findPartitionCount(topic).orElseThrow(() -> CliException.failed("topic " + topic + " does not exist"));
    }

    /** Returns the partition count of a topic, or empty if the topic does not exist. */
    OptionalInt findPartitionCount(String topic);

    /** Counts the non-internal topics whose names start with {@code prefix}. */
    long count(String prefix, Progress progress);

    /**
     * Deletes all non-internal topics whose names start with {@code prefix}, in batches.
     *
     * @param failed receives the topics that could not be deleted
     * @return the number of topics deleted, excluding those that were deleted concurrently
     */
    long delete(String prefix, Progress progress, BiConsumer<String, Throwable> failed);

    @Override
    void close();

    /**
     * Opens a paged catalog, or one based on Kafka's admin client if the options require that client or the broker does
     * not support paging.
     */
    static TopicCatalog open(ClientOptions options) {
        return open(options, PagedTopicCatalog::isSupported);
    }

    /** Opens a catalog that identifies views whenever the broker can, for a command that uses only Braid's clients. */
    static TopicCatalog openPaged(ClientOptions options) {
        return openPaged(options, PagedTopicCatalog::isSupported);
    }

    /** Opens a catalog for {@link #count} and {@link #delete}, which the brokers execute if they support that. */
    static TopicCatalog openToDelete(ClientOptions options) {
        return open(options, PagedTopicCatalog::supportsDeletion);
    }

    private static TopicCatalog open(ClientOptions options, Predicate<PagedTopicCatalog> fits) {
        return options.hasProperties() ? new AdminTopicCatalog(options) : openPaged(options, fits);
    }

    private static TopicCatalog openPaged(ClientOptions options, Predicate<PagedTopicCatalog> fits) {
        PagedTopicCatalog paged = new PagedTopicCatalog(options);
        if (fits.test(paged)) {
            return paged;
        }
        paged.close();
        return new AdminTopicCatalog(options);
    }
}
