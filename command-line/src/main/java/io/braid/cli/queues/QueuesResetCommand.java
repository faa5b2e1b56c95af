package io.braid.cli.queues;

import io.braid.cli.connection.Chunks;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.CliException;
import io.braid.cli.groups.GroupsClient;
import io.braid.cli.groups.ResetCommand;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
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
    protected void allOffsets(GroupsClient client, String id, Consumer<Map<TopicPartition, Long>> some) {
        Map<TopicPartition, Long> all = startOffsets(client, id, new ListShareGroupOffsetsSpec());
        if (all.isEmpty()) {
            throw CliException.failed("share group " + id + " has no queues; pass --topic to create them");
        }
        Chunks.forEach(all, some);
    }

    @Override
    protected Map<TopicPartition, Long> offsets(GroupsClient client, String id, List<TopicPartition> partitions) {
        return startOffsets(client, id, new ListShareGroupOffsetsSpec().topicPartitions(partitions));
    }

    @Override
    protected void store(GroupsClient client, String id, Map<TopicPartition, Long> offsets) {
        KafkaFutures.await(client.admin().alterShareGroupOffsets(id, offsets).all());
    }

    private static Map<TopicPartition, Long> startOffsets(
            GroupsClient client, String id, ListShareGroupOffsetsSpec selection) {
        Map<TopicPartition, Long> offsets = new TreeMap<>(Chunks.PARTITION_ORDER);
        KafkaFutures.await(client.admin()
                        .listShareGroupOffsets(Map.of(id, selection))
                        .partitionsToOffsetInfo(id))
                .forEach((partition, info) -> {
                    if (info != null) {
                        offsets.put(partition, info.startOffset());
                    }
                });
        return offsets;
    }
}
