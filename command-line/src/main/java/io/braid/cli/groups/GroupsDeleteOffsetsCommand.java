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

    /** Deletes the selected offsets as the pages of the group arrive, with one topic per request. */
    private final class Deletion implements GroupCatalog.Visitor {

        private final Admin admin;
        private final PartitionSelection selection;
        private final Map<TopicPartition, Long> chunk = new LinkedHashMap<>();
        private final Set<String> found = new HashSet<>();
        private final Set<String> rejected = new HashSet<>();
        private String topic = "";
        private boolean assigned;

        Deletion(Admin admin, PartitionSelection selection) {
            this.admin = admin;
            this.selection = selection;
        }

        @Override
        public void onPartition(GroupPartition partition) {
            if (!partition.name().topic().equals(topic)) {
                flush();
                topic = partition.name().topic();
                assigned = false;
            }
            assigned |= partition.member().isPresent();
            if (partition.committed().isPresent() && selection.contains(partition.name())) {
                found.add(topic);
                chunk.put(partition.name(), partition.committed().get());
            }
            if (chunk.size() == Chunks.PARTITIONS) {
                flush();
            }
        }

        @Override
        public void onEnd() {
            flush();
        }

        private void flush() {
            if (!chunk.isEmpty() && !rejected.contains(topic)) {
                try {
                    delete();
                    chunk.forEach(this::print);
                } catch (GroupSubscribedToTopicException e) {
                    reject("group " + group + " has members that subscribe to topic " + topic
                            + "; stop them, or remove the topic from their subscription");
                } catch (ApiException e) {
                    reject(Failure.ofGroup(group, e));
                }
            }
            chunk.clear();
        }

        private void delete() {
            if (!dryRun.isSet()) {
                KafkaFutures.await(admin.deleteConsumerGroupOffsets(group, new HashSet<>(chunk.keySet()))
                        .all());
            } else if (assigned) {
                throw Errors.GROUP_SUBSCRIBED_TO_TOPIC.exception();
            }
        }

        private void reject(String message) {
            rejected.add(topic);
            fail(message);
        }

        private void print(TopicPartition partition, long offset) {
            printChange(
                    dryRun,
                    "delete",
                    "deleted",
                    Fields.of("group", group)
                            .with("topic", topic)
                            .with("partition", partition.partition())
                            .with("before", offset),
                    topic + " partition=" + partition.partition() + " committed=" + offset);
        }
    }
}
