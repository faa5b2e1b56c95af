package io.braid.cli.groups;

import io.braid.broker.operations.GroupPartition;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.CliException;
import io.braid.protocol.page.GroupMember;
import io.braid.protocol.page.GroupsPageResponse.Group;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Streams the groups of a cluster, independently of the client library. Confined to one thread. Every method may block,
 * and throws the cause of a failed request, such as a GroupIdNotFoundException.
 */
public interface GroupCatalog extends AutoCloseable {
    /** A group's type and its number of members. */
    record Membership(String type, int members) {
        public void checkEmpty() {
            if (members > 0) {
                throw Errors.NON_EMPTY_GROUP.exception();
            }
        }

        /** Rejects a group that belongs to the other of {@code braid groups} and {@code braid queues}. */
        public void checkType(String group, boolean share, String command) {
            if (isShare(type) != share) {
                throw CliException.failed("group " + group + " is a " + type.toLowerCase(Locale.ROOT)
                        + " group; use 'braid " + (share ? "groups " : "queues ") + command + "'");
            }
        }
    }

    static boolean isShare(String type) {
        return GroupType.parse(type) == GroupType.SHARE;
    }

    /** The group-level fields, which are reported first. */
    record Summary(String id, String type, String state, String assignor, int coordinator, int members, long lag) {}

    /** Receives the description of one group. */
    interface Visitor {
        default void onGroup(Summary group) {}

        /** Receives a member and its partition count, if the coordinator reports it. All members precede the partitions. */
        default void onMember(GroupMember member, OptionalInt partitions) {}

        /** Receives a partition, in partition order. */
        void onPartition(GroupPartition partition);

        /** Marks the end of the group. */
        default void onEnd() {}
    }

    /**
     * Lists groups in order of group id.
     *
     * @param states the states to include, or empty for all
     * @param types the types to include, or empty for all
     */
    void list(String prefix, Collection<String> states, Collection<String> types, Consumer<Group> each);

    /** Returns false if the total lag omits partitions whose leader did not respond. */
    boolean describe(String group, Visitor visitor);

    Membership membership(String group);

    /** Passes the committed offsets of a group to {@code some} in chunks, in partition order. A chunk may be empty. */
    void committed(String group, Consumer<Map<TopicPartition, Long>> some);

    @Override
    void close();

    /**
     * Opens a paged catalog, or one based on Kafka's admin client if the options require that client or the brokers do
     * not support the paged APIs.
     */
    static GroupCatalog open(ClientOptions options, Consumer<String> failures) {
        if (!options.hasProperties()) {
            PagedGroupCatalog paged = new PagedGroupCatalog(options);
            if (paged.isSupported()) {
                return paged;
            }
            paged.close();
        }
        return new AdminGroupCatalog(new GroupsClient(options, failures));
    }
}
