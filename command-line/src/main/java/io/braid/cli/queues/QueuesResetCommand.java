package io.braid.cli.queues;

import io.braid.cli.connection.Chunks;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.CliException;
import io.braid.cli.groups.GroupsClient;
import io.braid.cli.groups.ResetCommand;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;

@Command(
        name = "reset",
        description = {
            "Reset the start offsets of a share group that has no members.",
            "The queues forget their locks, retries and dead letters, and deliver every record from the new offset."
        })
final class QueuesResetCommand extends ResetCommand {

    @Override
    protected boolean forShareGroups() {
        return true;
    }

    @Override
    protected void allOffsets(Consumer<Map<TopicPartition, Long>> some) {
        Map<TopicPartition, Long> all = startOffsets(new ListShareGroupOffsetsSpec());
        if (all.isEmpty()) {
            throw CliException.failed("share group " + group + " has no queues; pass --topic to create them");
        }
        Chunks.forEach(all, some);
    }

    @Override
    protected Map<TopicPartition, Long> offsets(List<TopicPartition> partitions) {
        return startOffsets(new ListShareGroupOffsetsSpec().topicPartitions(partitions));
    }

    @Override
    protected void store(Map<TopicPartition, Long> offsets) {
        KafkaFutures.await(client.admin().alterShareGroupOffsets(group, offsets).all());
    }

    private Map<TopicPartition, Long> startOffsets(ListShareGroupOffsetsSpec selection) {
        var found =
                client.admin().listShareGroupOffsets(Map.of(group, selection)).partitionsToOffsetInfo(group);
        return GroupsClient.offsetsOf(KafkaFutures.await(found), SharePartitionOffsetInfo::startOffset);
    }
}
