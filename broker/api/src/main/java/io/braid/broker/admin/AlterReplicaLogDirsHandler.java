package io.braid.broker.admin;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.ImmediateHandler;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.topic.LogDirs;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles AlterReplicaLogDirs (KIP-113). A partition is stored in the log of its shard, so it cannot move to another
 * directory. A request for its current directory succeeds, because the plans of Kafka's tools contain such requests.
 */
record AlterReplicaLogDirsHandler(int nodeId, MetadataSource metadata, LogDirs logDirs, Executor executor)
        implements ImmediateHandler<AlterReplicaLogDirsRequestData, AlterReplicaLogDirsResponseData> {

    @Override
    public AlterReplicaLogDirsResponseData respondNow(
            Caller caller, short version, AlterReplicaLogDirsRequestData request) {
        ClusterImage image = metadata.image();
        List<LogDirs.Directory> directories = logDirs.directories();
        return response(request, (path, name) -> {
            if (directories.stream().noneMatch(directory -> directory.path().equals(path))) {
                return partition -> Errors.LOG_DIR_NOT_FOUND;
            }
            TopicImage topic = image.topic(name).orElse(null);
            return partition -> {
                if (topic == null || partition < 0 || partition >= topic.partitionCount()) {
                    return Errors.REPLICA_NOT_AVAILABLE;
                }
                ShardImage shard = image.shardOf(topic, partition);
                if (!shard.replicas().contains(nodeId)) {
                    return Errors.REPLICA_NOT_AVAILABLE;
                }
                LogDirs.Directory current = directories.get(logDirs.directoryOf(shard.id()));
                return current.path().equals(path) ? current.error() : Errors.POLICY_VIOLATION;
            };
        });
    }

    @Override
    public AlterReplicaLogDirsResponseData failure(
            short version, AlterReplicaLogDirsRequestData request, Errors error) {
        return response(request, (path, name) -> partition -> error);
    }

    /** @param results returns the result of each partition for a directory and a topic */
    private static AlterReplicaLogDirsResponseData response(
            AlterReplicaLogDirsRequestData request, BiFunction<String, String, IntFunction<Errors>> results) {
        AlterReplicaLogDirsResponseData response = new AlterReplicaLogDirsResponseData();
        for (var directory : request.dirs()) {
            for (var topic : directory.topics()) {
                IntFunction<Errors> errors = results.apply(directory.path(), topic.name());
                List<AlterReplicaLogDirPartitionResult> partitions = topic.partitions().stream()
                        .map(partition -> new AlterReplicaLogDirPartitionResult()
                                .setPartitionIndex(partition)
                                .setErrorCode(errors.apply(partition).code()))
                        .toList();
                response.results()
                        .add(new AlterReplicaLogDirTopicResult()
                                .setTopicName(topic.name())
                                .setPartitions(partitions));
            }
        }
        return response;
    }
}
