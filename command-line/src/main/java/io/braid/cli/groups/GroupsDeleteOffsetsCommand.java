package io.braid.cli.groups;

import io.braid.broker.operations.GroupPartition;
import io.braid.cli.connection.Chunks;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Confirmation;
import io.braid.cli.console.DryRun;
import io.braid.cli.console.Failure;
import io.braid.cli.topics.PartitionSelection;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete-offsets",
        description = {
            "Delete a group's committed offsets for topics that it no longer reads.",
            "The group may have members, unless they subscribe to these topics."
        })
final class GroupsDeleteOffsetsCommand extends ClientCommand {

    @Parameters(paramLabel = "GROUP", description = "The group id.")
    private String group = "";

    @Option(
            names = "--topic",
            required = true,
            paramLabel = "TOPIC[:N,N...]",
            description = "A topic, optionally with a list of partitions.")
    private List<String> topics = new ArrayList<>();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    protected void run() {
        PartitionSelection selection = new PartitionSelection(topics);
        Admin admin = connect(GroupsClient.LONG_TIMEOUTS);
        if (!dryRun.isSet()) {
            confirmation.require(
                    console,
                    "deletes the offsets of " + group + " in " + String.join(", ", topics)
                            + ", so consumers will replay or skip records according to auto.offset.reset");
        }
        try (GroupCatalog catalog = GroupCatalog.open(options, this::fail)) {
            Deletion deletion = new Deletion(admin, selection);
            try {
                catalog.describe(group, deletion);
            } catch (ApiException e) {
                // A group disappears with its last offset, possibly before the last page.
                if (!(e instanceof GroupIdNotFoundException) || deletion.found.isEmpty()) {
                    throw CliException.failed(Failure.ofGroup(group, e), e);
                }
                deletion.onEnd();
            }
            List<String> missing = selection.topics().stream()
                    .filter(topic -> !deletion.found.contains(topic))
                    .toList();
            missing.forEach(topic -> fail("group " + group + " has no offsets for the selected partitions of topic "
                    + topic + "; see braid groups describe"));
        }
    }

    /** Deletes the selected offsets as the pages of the group arrive. */
    private final class Deletion implements GroupCatalog.Visitor {

        private final Admin admin;
        private final PartitionSelection selection;
        private final Map<TopicPartition, Long> chunk = new LinkedHashMap<>();
        private final Set<String> found = new HashSet<>();
        private final Set<String> assigned = new HashSet<>();
        private final Set<String> reported = new HashSet<>();

        Deletion(Admin admin, PartitionSelection selection) {
            this.admin = admin;
            this.selection = selection;
        }

        @Override
        public void onPartition(GroupPartition partition) {
            if (partition.member().isPresent()) {
                assigned.add(partition.name().topic());
            }
            if (partition.committed().isPresent() && selection.contains(partition.name())) {
                found.add(partition.name().topic());
                chunk.put(partition.name(), partition.committed().get());
            }
            if (chunk.size() == Chunks.PARTITIONS) {
                onEnd();
            }
        }

        @Override
        public void onEnd() {
            Consumer<TopicPartition> check = delete();
            chunk.forEach((partition, offset) -> {
                try {
                    check.accept(partition);
                    print(partition, offset);
                } catch (GroupSubscribedToTopicException e) {
                    reject("group " + group + " has members that subscribe to topic " + partition.topic()
                            + "; stop them, or remove the topic from their subscription");
                } catch (ApiException e) {
                    reject(Failure.ofGroup(group, e));
                }
            });
            chunk.clear();
        }

        /** Starts to delete the chunk. Returns a check that throws a partition's error. */
        private Consumer<TopicPartition> delete() {
            if (dryRun.isSet() || chunk.isEmpty()) {
                return partition -> {
                    if (assigned.contains(partition.topic())) {
                        throw Errors.GROUP_SUBSCRIBED_TO_TOPIC.exception();
                    }
                };
            }
            var result = admin.deleteConsumerGroupOffsets(group, new HashSet<>(chunk.keySet()));
            return partition -> KafkaFutures.await(result.partitionResult(partition));
        }

        private void reject(String message) {
            if (reported.add(message)) {
                fail(message);
            }
        }

        private void print(TopicPartition partition, long offset) {
            printChange(
                    dryRun,
                    "delete",
                    "deleted",
                    Fields.of("group", group)
                            .with("topic", partition.topic())
                            .with("partition", partition.partition())
                            .with("before", offset),
                    partition.topic() + " partition=" + partition.partition() + " committed=" + offset);
        }
    }
}
