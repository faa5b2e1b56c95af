package io.braid.cli.groups;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;

@Command(
        name = "reset",
        description = {
            "Reset the committed offsets of a group that has no members.",
            "An offset that is out of range is replaced by the nearest valid offset."
        })
final class GroupsResetCommand extends ResetCommand {

    @Override
    protected boolean forShareGroups() {
        return false;
    }

    @Override
    protected void allOffsets(Consumer<Map<TopicPartition, Long>> some) {
        try (GroupCatalog groups = GroupCatalog.open(options, this::fail)) {
            groups.committed(group, some);
        }
    }

    @Override
    protected Map<TopicPartition, Long> offsets(List<TopicPartition> partitions) {
        return client.committed(group, partitions);
    }

    @Override
    protected void store(Map<TopicPartition, Long> offsets) {
        Map<TopicPartition, OffsetAndMetadata> commits = new HashMap<>();
        offsets.forEach((partition, offset) -> commits.put(partition, new OffsetAndMetadata(offset)));
        client.commit(group, commits);
    }
}
