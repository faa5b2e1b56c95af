package io.braid.simulation.cluster;

import io.braid.simulation.ledger.TopicHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** The operator's changes. Each is attempted once, and returns the result of {@link World#succeeds}. */
public record AdminChanges(World world, Admin admin) {
    public boolean create(NewTopic topic) throws InterruptedException {
        return world.succeeds(
                "create " + topic.name(), admin.createTopics(List.of(topic)).all());
    }

    public boolean delete(String topic) throws InterruptedException {
        return world.succeeds(
                "delete " + topic, admin.deleteTopics(List.of(topic)).all());
    }

    /** Deletes by id, so that a late request spares a re-created topic. */
    public boolean delete(String topic, Uuid id) throws InterruptedException {
        var deletion = admin.deleteTopics(TopicCollection.ofTopicIds(List.of(id)));
        return world.succeeds("delete " + topic, deletion.all());
    }

    /** Adds partitions, and offers them to the topic's writers if the request succeeds. */
    public boolean grow(TopicHistory topic, int count) throws InterruptedException {
        var growth = admin.createPartitions(Map.of(topic.name, NewPartitions.increaseTo(count)));
        boolean grown = world.succeeds("grow " + topic.name + " to " + count, growth.all());
        topic.partitions = grown ? Math.max(topic.partitions, count) : topic.partitions;
        return grown;
    }

    public boolean deleteRecords(TopicPartition partition, long below) throws InterruptedException {
        var deletion = admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(below)));
        return world.succeeds("delete " + partition + " below " + below, deletion.all());
    }

    public boolean configure(ConfigResource resource, Map<String, String> settings, AlterConfigOp.OpType type)
            throws InterruptedException {
        List<AlterConfigOp> edits = new ArrayList<>();
        settings.forEach((key, value) -> edits.add(new AlterConfigOp(new ConfigEntry(key, value), type)));
        var change = admin.incrementalAlterConfigs(Map.of(resource, edits));
        return world.succeeds(type + " " + settings + " on " + resource, change.all());
    }
}
