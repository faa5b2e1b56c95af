package io.braid.cli.groups;

import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.Console;
import io.braid.protocol.page.GroupMember;
import io.braid.protocol.page.GroupsPageResponse.Group;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/**
 * The groups of a cluster, told as they come; which client library asks is its own matter. Used by one thread; every method may block,
 * and throws what made the request fail, such as a GroupIdNotFoundException.
 */
interface GroupCatalog extends AutoCloseable {
    /** What is told of a group first. */
    record Summary(String id, String type, String state, String assignor, int coordinator, int members, long lag) {}

    /** A partition that a member has or an offset is committed for; what is not known is empty. */
    record Partition(
            TopicPartition name,
            Optional<Long> committed,
            Optional<Long> end,
            Optional<Long> lag,
            Optional<GroupMember> member) {}

    /** Hears of one group. */
    interface Visitor {
        void onGroup(Summary group);

        /** Members come before partitions. */
        void onMember(GroupMember member);

        /** Partitions come in their order. */
        void onPartition(Partition partition);

        /** The group is told. */
        void onEnd();
    }

    /**
     * Tells of groups in the order of their ids.
     *
     * @param states only those; none for all
     * @param types only those; none for all
     */
    void list(String prefix, Collection<String> states, Collection<String> types, Consumer<Group> each);

    /** Describes a group. */
    void describe(String group, Visitor visitor);

    /** Tells what a group has committed, some partitions at a time, in their order; there may be none. */
    void committed(String group, Consumer<Map<TopicPartition, Long>> some);

    /** Whether something could not be told, which was said on standard error. */
    boolean failed();

    @Override
    void close();

    /** Page by page with Braid's own client; with Kafka's where that has settings, or the brokers give no pages. */
    static GroupCatalog open(Console console, ClientOptions options) {
        if (!options.hasProperties()) {
            PagedGroupCatalog paged = new PagedGroupCatalog(options);
            if (paged.offered()) {
                return paged;
            }
            paged.close();
        }
        return new AdminGroupCatalog(GroupsClient.connect(console, options));
    }
}
