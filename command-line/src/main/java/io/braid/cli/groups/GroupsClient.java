package io.braid.cli.groups;

import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.cli.console.Failure;
import io.braid.cli.offsets.OffsetLookup;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.UnknownMemberIdException;

/** An admin client that reports per-group failures and derives the exit code from them. */
public final class GroupsClient implements AutoCloseable {

    /** The timeouts are long because all offsets of a group, possibly a million, arrive in one response. */
    private static final Map<String, Object> DEFAULTS = Map.of(
            AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG,
            240_000,
            AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG,
            120_000);

    private final Console console;
    private final Admin admin;
    private final ClientOptions options;
    private OffsetLookup logs; // opened on the first offset lookup
    private boolean failed;

    private GroupsClient(Console console, Admin admin, ClientOptions options) {
        this.console = console;
        this.admin = admin;
        this.options = options;
    }

    public static GroupsClient connect(Console console, ClientOptions options) {
        return new GroupsClient(console, Admin.create(options.connected(DEFAULTS)), options);
    }

    /** Opens a catalog of the same cluster, which the caller closes. */
    public GroupCatalog openCatalog() {
        return GroupCatalog.open(console, options);
    }

    public Admin admin() {
        return admin;
    }

    /** Returns the partitions for which the group has a committed offset, in no particular order. */
    List<TopicPartition> partitionsOf(String group) {
        List<TopicPartition> partitions = new ArrayList<>();
        KafkaFutures.await(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata(group))
                .forEach((partition, offset) -> {
                    if (offset != null) {
                        partitions.add(partition);
                    }
                });
        return partitions;
    }

    /** Returns the group's committed offsets for the given partitions, omitting partitions without one. */
    Map<TopicPartition, Long> committed(String group, Collection<TopicPartition> partitions) {
        ListConsumerGroupOffsetsSpec some = new ListConsumerGroupOffsetsSpec().topicPartitions(partitions);
        Map<TopicPartition, OffsetAndMetadata> found = KafkaFutures.await(
                admin.listConsumerGroupOffsets(Map.of(group, some)).partitionsToOffsetAndMetadata(group));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        found.forEach((partition, offset) -> {
            if (offset != null) {
                offsets.put(partition, offset.offset());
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
        return logs().of(partitions, at, (partition, failure) -> onFailure(partition.toString(), failure));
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

    public void onFailure(String description, Throwable error) {
        failed = true;
        console.error(failure(description, error));
    }

    /** Returns a one-line error message. */
    static String failure(String description, Throwable error) {
        Throwable cause = Failure.root(error);
        if (cause instanceof GroupIdNotFoundException) {
            return description + " does not exist";
        }
        // The coordinator rejects a commit from outside a live group as if it came from an unknown member.
        if (cause instanceof GroupNotEmptyException || cause instanceof UnknownMemberIdException) {
            return description
                    + " has active members; stop its consumers first ('braid groups describe' shows their hosts)";
        }
        return description + ": " + Failure.oneLine(error);
    }

    public int exitCode() {
        return failed ? ExitCode.FAILED : ExitCode.DONE;
    }

    @Override
    public void close() {
        if (logs != null) {
            logs.close();
        }
        admin.close();
    }
}
