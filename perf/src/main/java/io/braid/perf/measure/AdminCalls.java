package io.braid.perf.measure;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TopicExistsException;

/** The admin requests that prepare a load. Every failure is a {@link KafkaException}. Stateless; blocks. */
public final class AdminCalls {
    private static final long TIMEOUT_SECONDS = 300;
    private static final int RESOURCES_PER_REQUEST = 1_000;

    private AdminCalls() {}

    /** Waits for a response, and throws its error. */
    public static <T> T get(KafkaFuture<T> response) {
        try {
            return response.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e.getCause());
        } catch (TimeoutException e) {
            throw new KafkaException("no broker responded within " + TIMEOUT_SECONDS + " s");
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /** Returns a topic with the default replication factor. */
    public static NewTopic topic(String name, int partitions) {
        return new NewTopic(name, Optional.of(partitions), Optional.empty());
    }

    public static NewTopic view(String name, String prefix) {
        return new NewTopic(name, Optional.empty(), Optional.empty()).configs(Map.of("view.of", prefix));
    }

    /** Creates a topic or view. */
    public static CreateTopicsResult create(Admin admin, NewTopic topic) {
        CreateTopicsResult result = admin.createTopics(List.of(topic));
        get(result.all());
        return result;
    }

    /** Creates a view, and returns its partition count. */
    public static int createView(Admin admin, String name, String prefix) {
        return get(create(admin, view(name, prefix)).numPartitions(name));
    }

    /** Creates numbered topics of one partition each, unless they exist. */
    public static void createMissing(Admin admin, int count, int perRequest, IntFunction<String> name) {
        Pages.of(count, perRequest, number -> topic(name.apply(number), 1)).forEach(page -> createMissing(admin, page));
    }

    public static void createMissing(Admin admin, List<NewTopic> topics) {
        for (KafkaFuture<Void> created : admin.createTopics(topics).values().values()) {
            try {
                get(created);
            } catch (TopicExistsException e) {
                // An earlier run or attempt has created the topic.
            }
        }
    }

    public static void configure(
            Admin admin, ConfigResource.Type type, List<String> names, Map<String, String> settings) {
        List<AlterConfigOp> changes = new ArrayList<>();
        settings.forEach(
                (key, value) -> changes.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
        Pages.of(names.size(), RESOURCES_PER_REQUEST, i -> new ConfigResource(type, names.get(i)))
                .forEach(page -> {
                    Map<ConfigResource, Collection<AlterConfigOp>> request = new HashMap<>();
                    page.forEach(resource -> request.put(resource, changes));
                    get(admin.incrementalAlterConfigs(request).all());
                });
    }

    public static List<TopicPartitionInfo> partitions(Admin admin, String topic) {
        return get(admin.describeTopics(List.of(topic)).allTopicNames())
                .get(topic)
                .partitions();
    }

    public static Map<TopicPartition, Long> endOffsets(
            Admin admin, Collection<TopicPartition> partitions, IsolationLevel isolation) {
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        partitions.forEach(partition -> latest.put(partition, OffsetSpec.latest()));
        Map<TopicPartition, Long> ends = new HashMap<>();
        get(admin.listOffsets(latest, new ListOffsetsOptions(isolation)).all())
                .forEach((partition, end) -> ends.put(partition, end.offset()));
        return ends;
    }

    /** Returns the address of each partition's leader. */
    public static List<InetSocketAddress> leaders(Admin admin, String topic) {
        return partitions(admin, topic).stream()
                .map(TopicPartitionInfo::leader)
                .map(leader -> new InetSocketAddress(leader.host(), leader.port()))
                .toList();
    }

    public static int activeController(Admin admin) {
        return get(admin.describeMetadataQuorum().quorumInfo()).leaderId();
    }
}
