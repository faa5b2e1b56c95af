package io.braid.simulation.cluster;

import io.braid.simulation.ledger.TopicHistory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;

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

    /** Excuses the readers from the records below an offset, and deletes those records. */
    public boolean deleteRecords(TopicHistory topic, int partition, long below) throws InterruptedException {
        topic.allowLogStart(partition, below);
        return deleteRecords(new TopicPartition(topic.name, partition), below);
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

    /** Sets a group's offsets to 0, which succeeds only while the group is empty. */
    public boolean rewind(String group, List<TopicPartition> partitions) throws InterruptedException {
        var offsets = partitions.stream().collect(Collectors.toMap(one -> one, one -> new OffsetAndMetadata(0)));
        var change = admin.alterConsumerGroupOffsets(group, offsets);
        return world.succeeds("rewind " + group, change.all());
    }

    /** Sets a quota, or removes it if the value is null. The default entity's name is null. */
    public boolean setQuota(String type, String name, String key, Double value) throws InterruptedException {
        var entity = new ClientQuotaEntity(Collections.singletonMap(type, name));
        var change = new ClientQuotaAlteration(entity, List.of(new ClientQuotaAlteration.Op(key, value)));
        return world.succeeds(
                change.toString(), admin.alterClientQuotas(List.of(change)).all());
    }

    public boolean setFeature(String name, int level, FeatureUpdate.UpgradeType type) throws InterruptedException {
        var update =
                admin.updateFeatures(Map.of(name, new FeatureUpdate((short) level, type)), new UpdateFeaturesOptions());
        return world.succeeds("set " + name + " to " + level, update.all());
    }

    public boolean createAcl(AclBinding acl) throws InterruptedException {
        return world.succeeds("create " + acl, admin.createAcls(List.of(acl)).all());
    }

    public boolean deleteAcl(AclBinding acl) throws InterruptedException {
        var deletion = admin.deleteAcls(List.of(acl.toFilter()));
        return world.succeeds("delete " + acl, deletion.all());
    }
}
