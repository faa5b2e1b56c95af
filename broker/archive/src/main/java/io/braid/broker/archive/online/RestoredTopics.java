package io.braid.broker.archive.online;

import io.braid.broker.admin.AdminHandlers;
import io.braid.broker.config.TopicKeys;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.ConfigChange;
import io.braid.controller.NewTopic;
import io.braid.controller.NewTopicDefaults;
import io.braid.controller.RestoreDecisions;
import io.braid.image.ClusterImage;
import io.braid.image.Configs;
import io.braid.image.Restore;
import io.braid.image.RestoreSpec;
import io.braid.image.TopicImage;
import io.braid.image.TopicScope;
import io.braid.image.ViewImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.internals.Topic;

/** Creates, configures and deletes the topics of restores, a page at a time. Blocks. */
record RestoredTopics(RestoreNode node) {
    private static final int PAGE = 500;
    private static final String PAUSED = TopicKeys.RETENTION_PAUSED.name();

    private interface PageAction {
        void run(List<TopicImage> topics) throws IOException;
    }

    private static void inPages(Stream<TopicImage> topics, PageAction action) throws IOException {
        List<TopicImage> page = new ArrayList<>();
        for (Iterator<TopicImage> each = topics.iterator(); each.hasNext(); ) {
            page.add(each.next());
            if (page.size() == PAGE || !each.hasNext()) {
                action.run(page);
                page.clear();
            }
        }
    }

    /** Throws if the controller would reject a page of the topics. */
    void validate(TopicSelection selection) throws IOException {
        inPages(selection.sources().filter(selection::creates), page -> {
            CommandResult result = RestoreDecisions.preview(creation(selection, page), selection.live());
            if (!result.ok()) {
                throw result.error().exception(result.message());
            }
        });
    }

    void create(TopicSelection selection) throws IOException {
        inPages(selection.sources().filter(selection::creates), page -> {
            boolean created;
            do {
                created = tryCreate(new TopicSelection(selection.restore(), selection.saved(), node.image()), page);
            } while (!created);
        });
    }

    /** Returns false if a client has just taken one of the names. */
    private boolean tryCreate(TopicSelection current, List<TopicImage> sources) throws IOException {
        try {
            node.submit(
                    creation(current, sources.stream().filter(current::creates).toList()));
            return true;
        } catch (TopicExistsException e) {
            return false;
        }
    }

    private Command.CreateRestoredTopics creation(TopicSelection selection, List<TopicImage> sources) {
        List<Uuid> replaced = sources.stream()
                .flatMap(source -> selection.live().topic(selection.targetName(source)).stream())
                .map(TopicImage::id)
                .toList();
        List<NewTopic> topics =
                sources.stream().map(source -> newTopic(selection, source)).toList();
        return new Command.CreateRestoredTopics(
                selection.restore().id(),
                replaced,
                new Command.CreateTopics(topics, AdminHandlers.poolPolicy(node.config()), false));
    }

    private NewTopic newTopic(TopicSelection selection, TopicImage source) {
        String name = selection.targetName(source);
        if (Topic.isInternal(name) || selection.live().mirrorLinks().stream().anyMatch(link -> link.selects(name))) {
            throw new InvalidRequestException(
                    "the name " + name + " belongs to an internal topic or a mirror link; choose another with --to");
        }
        Uuid id = selection.restore().idFor(source);
        Configs configs = source.asView()
                .map(view -> viewConfigs(selection.spec(), view))
                .orElseGet(() -> configs(selection, source));
        TopicImage created = new TopicImage(id, name, source.partitionCount(), false, source.placements(), configs);
        boolean compacted = node.settings().of(selection.live(), created).compact();
        return new NewTopic(
                id, name, source.partitionCount(), replicationFactor(selection, source), false, compacted, configs);
    }

    /** A topic from the default pool returns there, although that pool may have gained replicas. */
    private static int replicationFactor(TopicSelection selection, TopicImage source) {
        int factor = selection.saved().replicationFactor(source, 0);
        boolean isDefault = factor == NewTopicDefaults.replicationFactor(selection.saved())
                && factor <= NewTopicDefaults.replicationFactor(selection.live());
        return isDefault ? NewTopic.DEFAULT_COUNT : factor;
    }

    /** Keeps the settings that the source had from prefix rules, unless the target's rules provide them. */
    private static Configs configs(TopicSelection selection, TopicImage source) {
        Configs inherited = selection.live().prefixRules().settings(selection.targetName(source), Configs.EMPTY);
        Map<String, String> configs = new HashMap<>(selection.saved().settings(source));
        configs.entrySet()
                .removeIf(one -> TopicKeys.TABLE.find(one.getKey()).isEmpty()
                        || one.getValue().equals(inherited.get(one.getKey())));
        configs.putAll(source.configs());
        configs.keySet().removeIf(key -> key.endsWith(".throttled.replicas"));
        configs.put(PAUSED, "true");
        return Configs.of(configs);
    }

    private static Configs viewConfigs(RestoreSpec spec, ViewImage view) {
        return spec.scope().contains(TopicScope.prefix(view.prefix()))
                ? Configs.of(Map.of(TopicImage.VIEW_OF, spec.targetName(view.prefix())))
                        .over(view.topic().configs())
                : view.topic().configs();
    }

    void pauseRetention(Stream<Uuid> topicIds) throws IOException {
        ClusterImage image = node.image();
        alter(
                topicIds.distinct().map(image::topic).flatMap(Optional::stream).filter(topic -> !isPaused(topic)),
                ConfigChange.Operation.set(PAUSED, "true"));
    }

    /** Leaves the topics of other restores paused, although they may share a refilled shard. */
    void resumeRetention(Restore restore) throws IOException {
        List<Restore> all = node.image().restores().all();
        alter(
                inScope(restore)
                        .filter(topic ->
                                all.stream().noneMatch(other -> other.id() != restore.id() && other.created(topic)))
                        .filter(topic -> isPaused(topic)
                                && IntStream.range(0, topic.partitionCount())
                                        .anyMatch(partition -> restore.covers(topic, partition))),
                ConfigChange.Operation.delete(PAUSED));
    }

    private static boolean isPaused(TopicImage topic) {
        return Boolean.parseBoolean(topic.configs().get(PAUSED));
    }

    private void alter(Stream<TopicImage> topics, ConfigChange.Operation operation) throws IOException {
        inPages(
                topics,
                page -> node.submit(new Command.AlterConfigs(
                        page.stream()
                                .map(topic -> new ConfigChange(
                                        ClusterImage.TOPIC_RESOURCE, topic.name(), false, List.of(operation)))
                                .toList(),
                        false)));
    }

    /** Deletes the topics that a restore has created. No client has written to them. */
    void delete(Restore restore) throws IOException {
        inPages(
                createdBy(restore),
                page -> node.submit(new Command.DeleteTopics(page.stream()
                        .map(topic -> Command.TopicRef.of(topic.id()))
                        .toList())));
    }

    Stream<TopicImage> createdBy(Restore restore) {
        return inScope(restore).filter(restore::created);
    }

    private Stream<TopicImage> inScope(Restore restore) {
        return node.image().topicsAfter(restore.spec().targetScope(), "").stream();
    }
}
