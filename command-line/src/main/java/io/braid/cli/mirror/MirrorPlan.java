package io.braid.cli.mirror;

import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.mirror.sync.KafkaCatalog;
import io.braid.broker.mirror.sync.QuotaScope;
import io.braid.broker.mirror.sync.SettingRules;
import io.braid.broker.mirror.sync.SourceAccess;
import io.braid.broker.mirror.sync.SourceCalls;
import io.braid.broker.mirror.sync.SourceCatalog;
import io.braid.broker.mirror.sync.SourceOffset;
import io.braid.broker.mirror.sync.SourceTopic;
import io.braid.broker.mirror.sync.SyncNote;
import io.braid.broker.mirror.sync.SyncNote.Kind;
import io.braid.cli.connection.KafkaFutures;
import io.braid.image.MirrorLink;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;

/** Applies a link's rules to a source without changing anything. Used once, by one thread; blocks. */
final class MirrorPlan {
    private static final int DEFAULT_REPLICAS = 3;

    /** A copy that lags by more than delete.retention.ms stops, so shorter values deserve a warning. */
    private static final long SHORT_DELETE_RETENTION_MS = TimeUnit.HOURS.toMillis(1);

    private final MirrorLink link;
    private final Admin source;
    private final Optional<Admin> target;
    private final Set<SyncNote> notes =
            new TreeSet<>(Comparator.comparing(SyncNote::kind).thenComparing(SyncNote::text));
    private final Set<String> groups = new HashSet<>();
    private final Set<String> copied = new HashSet<>();
    private int targetBrokers = Integer.MAX_VALUE;
    private long partitions;
    private long offsets;

    /** The totals, or null once a part is unknown. */
    private Long records = 0L;

    private Long bytes = 0L;

    /** @param target the cluster that would hold the copies, if the user has named it */
    MirrorPlan(MirrorLink link, Admin source, Optional<Admin> target) {
        this.link = link;
        this.source = source;
        this.target = target;
    }

    /** Passes the fields of each topic that the link would copy to {@code topics}, and returns the totals. */
    Map<String, Object> read(Consumer<Map<String, Object>> topics) {
        Collection<Node> brokers = SourceCalls.await(
                "describe the cluster", source.describeCluster().nodes());
        target.ifPresent(here -> targetBrokers =
                KafkaFutures.await(here.describeCluster().nodes()).size());
        Optional<Map<String, Long>> sizes = sizes(brokers);
        KafkaCatalog catalog = new KafkaCatalog(source);
        catalog.topics(link::matches, true, page -> describe(select(page), sizes, topics));
        if (copied.isEmpty()) {
            note(
                    Kind.TOPIC,
                    "",
                    "none to copy; check the prefixes, and the Describe permission of the link's principal");
        }
        catalog.offsets(true, false, new OffsetCount());

        SourceAccess access = new SourceAccess(source, link.prefixes(), notes::add);
        Integer acls = access.acls().map(scope -> scope.acls().size()).orElse(null);
        Integer quotas = access.quotas().map(QuotaScope::size).orElse(null);
        access.reportUsers(localUsers()::contains);
        access.reportGroupSettings(group -> Map.of());
        if (acls != null) {
            note(
                    Kind.ACL,
                    "",
                    "the link does not copy the broker settings super.users and allow.everyone.if.no.acl.found;"
                            + " compare them yourself");
        }
        return Fields.of("topics", copied.size())
                .with("partitions", partitions)
                .with("records", records)
                .with("bytes", sizes.isPresent() ? bytes : null)
                .with("groups", groups.size())
                .with("offsets", offsets)
                .with("acls", acls)
                .with("quotas", quotas);
    }

    /** Returns the notes, most urgent first. */
    Set<SyncNote> notes() {
        return notes;
    }

    void note(SyncNote note) {
        notes.add(note);
    }

    private void note(Kind kind, String subject, String message) {
        note(new SyncNote(kind, subject, message, ""));
    }

    /** Returns the topics that the link would create. */
    private List<SourceTopic> select(List<SourceTopic> page) {
        Set<String> local = target.map(here -> new KafkaCatalog(here)
                        .topicIds(page.stream().map(SourceTopic::name).toList())
                        .keySet())
                .orElse(Set.of());
        List<SourceTopic> selected = new ArrayList<>();
        for (SourceTopic topic : page) {
            Optional<SyncNote> view = SettingRules.viewNote(topic);
            if (local.contains(topic.name())) {
                note(Kind.TOPIC, topic.name(), "already exists on this cluster, so a new link would not copy it");
            } else if (view.isPresent()) {
                note(view.get());
            } else if (topic.exists()) {
                selected.add(topic);
            }
        }
        return selected;
    }

    private void describe(
            List<SourceTopic> page, Optional<Map<String, Long>> sizes, Consumer<Map<String, Object>> topics) {
        var descriptions = source.describeTopics(
                        page.stream().map(SourceTopic::name).toList(),
                        new DescribeTopicsOptions().includeAuthorizedOperations(true))
                .topicNameValues();
        ListOffsetsResult starts = listOffsets(page, OffsetSpec.earliest());
        ListOffsetsResult ends = listOffsets(page, OffsetSpec.latest());
        for (SourceTopic topic : page) {
            tolerate(descriptions.get(topic.name())).ifPresent(this::check);
            if (topic.id().equals(Uuid.ZERO_UUID)) {
                note(
                        Kind.TOPIC,
                        "",
                        "the source has no topic ids, so the link may not notice that a topic was recreated");
            }
            Long count = count(topic, starts, ends);
            Long size = sizes.map(known -> known.getOrDefault(topic.name(), 0L)).orElse(null);
            copied.add(topic.name());
            partitions += topic.partitionCount();
            records = sum(records, count);
            bytes = sum(bytes, size);
            topics.accept(Fields.of("topic", topic.name())
                    .with("partitions", topic.partitionCount())
                    .with("records", count)
                    .with("bytes", size)
                    .with("settings", settings(topic)));
        }
    }

    private static Long sum(Long total, Long more) {
        return total == null || more == null ? null : Long.valueOf(total + more);
    }

    private void check(TopicDescription topic) {
        if (topic.authorizedOperations() != null
                && !topic.authorizedOperations().contains(AclOperation.READ)) {
            note(Kind.TOPIC, topic.name(), "the link may not read its records; allow its principal Read at the source");
        }
        int factor = topic.partitions().get(0).replicas().size();
        if (factor > targetBrokers) {
            note(SettingRules.fewerReplicasNote(factor, targetBrokers));
        }
    }

    private Map<String, String> settings(SourceTopic topic) {
        if (topic.settings().isEmpty()) {
            note(SettingRules.unreadableNote(topic.name()));
            return Map.of();
        }
        SettingRules.Translation result = SettingRules.translate(
                topic.settings().get(),
                MirrorPlan::defaultOf,
                Math.min(targetBrokers, Math.max(DEFAULT_REPLICAS, topic.replicas())));
        result.notes().forEach(this::note);
        if (result.settings().getOrDefault(TopicKeys.CLEANUP.name(), "").contains("compact")) {
            ConfigKey<Long> key = TopicKeys.DELETE_RETENTION_MS;
            long retentionMs = key.type().parse(result.settings().getOrDefault(key.name(), key.defaultText()));
            if (retentionMs < SHORT_DELETE_RETENTION_MS) {
                note(
                        Kind.TOPIC,
                        topic.name(),
                        "its copy stops if it lags by more than " + key.name() + "=" + retentionMs
                                + "; raise that setting at the source during the migration");
            }
        }
        return result.settings();
    }

    private static Object defaultOf(ConfigKey<?> key) {
        return key.type().parse(key.defaultText());
    }

    private ListOffsetsResult listOffsets(List<SourceTopic> page, OffsetSpec spec) {
        Map<TopicPartition, OffsetSpec> specs = new HashMap<>();
        for (SourceTopic topic : page) {
            IntStream.range(0, topic.partitionCount())
                    .forEach(partition -> specs.put(new TopicPartition(topic.name(), partition), spec));
        }
        return source.listOffsets(specs);
    }

    /** Returns the number of offsets in a topic, which includes compaction gaps and markers, or null. */
    private Long count(SourceTopic topic, ListOffsetsResult starts, ListOffsetsResult ends) {
        long count = 0;
        for (int partition = 0; partition < topic.partitionCount(); partition++) {
            TopicPartition name = new TopicPartition(topic.name(), partition);
            var start = tolerate(starts.partitionResult(name));
            var end = tolerate(ends.partitionResult(name));
            if (start.isEmpty() || end.isEmpty()) {
                note(Kind.TOPIC, topic.name(), "partition " + partition + " is unavailable at the source");
                return null;
            }
            count += Math.max(0, end.get().offset() - start.get().offset());
        }
        return count;
    }

    /** Returns the bytes of each topic, counting the largest replica of each partition. */
    private Optional<Map<String, Long>> sizes(Collection<Node> brokers) {
        Map<TopicPartition, Long> largest = new HashMap<>();
        for (Node broker : brokers) {
            var directories = tolerate(
                    source.describeLogDirs(List.of(broker.id())).descriptions().get(broker.id()));
            if (directories.isEmpty()) {
                note(
                        Kind.TOPIC,
                        "",
                        "their sizes are unknown, because broker " + broker.id() + " did not describe its log"
                                + " directories; that requires Describe on the source cluster");
                return Optional.empty();
            }
            directories
                    .get()
                    .values()
                    .forEach(directory -> directory.replicaInfos().forEach((partition, replica) -> {
                        if (link.matches(partition.topic())) {
                            largest.merge(partition, replica.size(), Math::max);
                        }
                    }));
        }
        Map<String, Long> sizes = new HashMap<>();
        largest.forEach((partition, size) -> sizes.merge(partition.topic(), size, Long::sum));
        return Optional.of(sizes);
    }

    private Set<String> localUsers() {
        return target.flatMap(
                        here -> tolerate(here.describeUserScramCredentials().all()))
                .map(Map::keySet)
                .orElse(Set.of());
    }

    /** Returns empty if a broker rejects a call whose result the plan can do without. */
    private static <T> Optional<T> tolerate(Future<T> call) {
        return SourceCalls.awaitUnless("complete the plan", call, ApiException.class::isInstance);
    }

    private final class OffsetCount implements SourceCatalog.OffsetSink {
        @Override
        public boolean wants(String topic) {
            return copied.contains(topic);
        }

        @Override
        public void onOffsets(String groupId, List<SourceOffset> found) {
            groups.add(groupId);
            offsets += found.size();
        }

        @Override
        public void onNote(SyncNote note) {
            note(note);
        }
    }
}
