package io.braid.cli.topics;

import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.Progress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/**
 * The topics of a cluster, told in the order of their names as they come; which client library asks is its own matter. Used by one
 * thread; every method may block, and throws what made the request fail.
 */
public interface TopicCatalog extends AutoCloseable {

    /**
     * A topic in a list.
     *
     * @param viewOf of a view the prefix of the topics that it shows, if the library tells; empty for other topics
     */
    record Listing(String name, Uuid id, boolean internal, Optional<String> viewOf) {}

    /** What is told of a topic before its partitions. */
    record Summary(Listing topic, int partitions, int replicationFactor, Map<String, String> settings) {}

    /** A partition; the leader is -1 when there is none. */
    record Partition(int number, int leader, List<Integer> replicas, List<Integer> isr) {}

    /** Hears of topics one after the other. */
    interface Visitor {
        void onTopic(Summary topic);

        /** The next partition of that topic. */
        void onPartition(Partition partition);

        /** The topic is told. */
        void onEnd();

        /** A topic that was asked for cannot be described. */
        void onFailure(String topic, Throwable reason);
    }

    /** Tells of all topics whose names begin with {@code prefix}, internal ones too. */
    void list(String prefix, Consumer<Listing> each);

    /**
     * Describes topics.
     *
     * @param names none for all that begin with {@code prefix}
     * @param allSettings whether settings that have their default are told too
     */
    void describe(Collection<String> names, String prefix, boolean allSettings, Visitor visitor);

    /**
     * How many partitions a topic has.
     *
     * @throws CliException when it does not exist
     */
    int partitionCount(String topic);

    /** How many topics there are whose names begin with {@code prefix}, without internal ones. */
    long count(String prefix, Progress progress);

    /**
     * Deletes all topics whose names begin with {@code prefix} but internal ones, some at a time.
     *
     * @param failed told of what stays against the will of the caller
     * @return how many are gone; one that went meanwhile by itself does not count
     */
    long delete(String prefix, Progress progress, BiConsumer<String, Throwable> failed);

    @Override
    void close();

    /** Page by page with Braid's own client; with Kafka's where that has settings, or the broker gives no pages. */
    static TopicCatalog open(ClientOptions options) {
        return open(options, PagedTopicCatalog::offered);
    }

    /** For {@link #count} and {@link #delete}, which brokers do by themselves where they can. */
    static TopicCatalog openToDelete(ClientOptions options) {
        return open(options, PagedTopicCatalog::deletes);
    }

    private static TopicCatalog open(ClientOptions options, Predicate<PagedTopicCatalog> fits) {
        if (!options.hasProperties()) {
            PagedTopicCatalog paged = new PagedTopicCatalog(options);
            if (fits.test(paged)) {
                return paged;
            }
            paged.close();
        }
        return new AdminTopicCatalog(options);
    }
}
