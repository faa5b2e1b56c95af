package io.braid.broker.archive.online;

import io.braid.broker.admin.AdminHandlers;
import io.braid.broker.config.UnsafeValues;
import io.braid.broker.config.key.TopicKeys;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.ConfigChange;
import io.braid.controller.NewTopic;
import io.braid.controller.NewTopicDefaults;
import io.braid.controller.RestoreDecisions;
import io.braid.image.ClusterImage;
import io.braid.image.Restore;
import io.braid.image.RetentionPause;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import io.braid.image.config.RestoreSpec;
import io.braid.image.config.TopicScope;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.internals.Topic;

/** Creates, configures and deletes the topics of restores, a page at a time. Blocks. */
record RestoredTopics(RestoreNode node) {
    private static final int PAGE = 500;
    private static final int MAX_NAMED = 10;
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

    /** Throws if the controller would reject the creation or the swap of a page of the topics. */
    void validate(TopicSelection selection) throws IOException {
        inPages(selection.sources().filter(selection::creates), page -> {
            List<TopicImage> replacing =
                    page.stream().filter(selection::needsStaging).toList();
            for (var command : List.of(creation(selection, page), replacement(selection, replacing, List.of()))) {
                CommandResult result = RestoreDecisions.preview(command, selection.live());
                if (!result.ok()) {
                    throw result.error().exception(result.message());
                }
            }
        });
    }

    /** Creates the topics whose names are free, and a staged topic for each one that replaces another. */
    void create(TopicSelection selection) throws IOException {
        submit(selection, TopicSelection::creates, this::creation);
    }

    /** Deletes the live topics whose successors are staged, and creates those successors without records. */
    void swap(TopicSelection selection) throws IOException {
        submit(selection, (now, source) -> now.targetOf(source) == TopicSelection.Target.STAGED, this::swapping);
    }

    private void submit(
            TopicSelection selection,
            BiPredicate<TopicSelection, TopicImage> isDue,
            BiFunction<TopicSelection, List<TopicImage>, Command> commandOf)
            throws IOException {
        inPages(selection.sources().filter(source -> isDue.test(selection, source)), page -> {
            boolean applied;
            do {
                TopicSelection now = new TopicSelection(selection.restore(), selection.saved(), node.image());
                applied = trySubmit(commandOf.apply(
                        now,
                        page.stream().filter(source -> isDue.test(now, source)).toList()));
            } while (!applied);
        });
    }

    /** Returns false if a client has just taken one of the names. */
    private boolean trySubmit(Command command) throws IOException {
        try {
            node.submit(command);
            return true;
        } catch (TopicExistsException e) {
            return false;
        }
    }

    private Command.CreateRestoredTopics creation(TopicSelection selection, List<TopicImage> sources) {
        return command(
                selection.restore(),
                Stream.empty(),
                sources.stream()
                        .map(source -> selection.needsStaging(source)
                                ? stagedTopic(selection, source)
                                : newTopic(selection, source)));
    }

    /** Spares a topic that was created during the restore, because the operator has asked to delete only its predecessor. */
    private Command.CreateRestoredTopics swapping(TopicSelection selection, List<TopicImage> sources) {
        List<TopicImage> replacing = new ArrayList<>();
        List<TopicImage> discarded = new ArrayList<>();
        for (TopicImage source : sources) {
            TopicImage staged = selection.staged(source).orElseThrow();
            if (occupant(selection, source).stream()
                    .allMatch(live -> staged.name().equals(stagedName(selection, live)))) {
                replacing.add(source);
            } else {
                discarded.add(staged);
            }
        }
        return replacement(selection, replacing, discarded);
    }

    private Command.CreateRestoredTopics replacement(
            TopicSelection selection, List<TopicImage> sources, List<TopicImage> discarded) {
        return command(
                selection.restore(),
                Stream.concat(
                        sources.stream().flatMap(source -> occupant(selection, source).stream()), discarded.stream()),
                sources.stream().map(source -> newTopic(selection, source)));
    }

    private Command.CreateRestoredTopics command(
            Restore restore, Stream<TopicImage> deleted, Stream<NewTopic> created) {
        return new Command.CreateRestoredTopics(
                restore.id(),
                deleted.map(TopicImage::id).toList(),
                new Command.CreateTopics(created.toList(), AdminHandlers.poolPolicy(node.config()), false));
    }

    private static Optional<TopicImage> occupant(TopicSelection selection, TopicImage source) {
        return selection.live().topic(selection.targetName(source));
    }

    private static String stagedName(TopicSelection selection, TopicImage replaced) {
        return selection.restore().stagedPrefix() + replaced.id();
    }

    /** An internal topic is hidden from views, patterns and links. That of a view stays empty, and only marks its swap as due. */
    private NewTopic stagedTopic(TopicSelection selection, TopicImage source) {
        NewTopic topic = newTopic(selection, source);
        Configs settings = source.isView()
                ? Configs.EMPTY
                : selection.live().prefixRules().settings(topic.name(), topic.configs());
        return new NewTopic(
                selection.restore().twinOf(topic.id()),
                stagedName(selection, occupant(selection, source).orElseThrow()),
                source.isView() ? 1 : topic.partitionCount(),
                topic.replicationFactor(),
                true,
                false,
                settings);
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
        // Rejecting these values would block the recovery.
        configs.entrySet()
                .removeIf(
                        one -> UnsafeValues.check(one.getKey(), one.getValue()).isPresent());
        configs.keySet().removeIf(key -> key.endsWith(".throttled.replicas"));
        configs.put(PAUSED, "true");
        configs.remove(RetentionPause.OWNER_KEY);
        if (!selection.spec().renames() && RetentionPause.isByOperator(selection.saved(), source)) {
            configs.put(RetentionPause.OWNER_KEY, RetentionPause.BY_OPERATOR);
        }
        return Configs.of(configs);
    }

    private static Configs viewConfigs(RestoreSpec spec, ViewImage view) {
        return spec.scope().contains(TopicScope.prefix(view.prefix()))
                ? Configs.of(Map.of(TopicImage.VIEW_OF, spec.targetName(view.prefix())))
                        .over(view.topic().configs())
                : view.topic().configs();
    }

    void pauseRetention(Stream<Uuid> topicIds) throws IOException {
        ConfigChange.Operation pause = ConfigChange.Operation.set(PAUSED, "true");
        ClusterImage image = node.image();
        alter(
                topicIds.distinct().map(image::topic).flatMap(Optional::stream).filter(topic -> !isPaused(topic)),
                List.of(pause, ConfigChange.Operation.set(RetentionPause.OWNER_KEY, RetentionPause.BY_RESTORE)));
    }

    /** Ends only the pauses that a restore has set. Returns a description of the topics that stay paused, or "". */
    String resumeRetention(Restore restore) throws IOException {
        ClusterImage image = node.image();
        alter(
                paused(restore).filter(topic -> !RetentionPause.isByOperator(image, topic)),
                List.of(ConfigChange.Operation.delete(PAUSED)));
        List<String> left =
                paused(restore).limit(MAX_NAMED + 1).map(TopicImage::name).toList();
        return left.isEmpty()
                ? ""
                : "retention stays paused in " + String.join(", ", left.subList(0, Math.min(MAX_NAMED, left.size())))
                        + (left.size() > MAX_NAMED ? " and more topics" : "")
                        + ", which you may have paused yourself; to resume one, run braid topics alter TOPIC --delete-config "
                        + PAUSED;
    }

    /** Omits the topics of other restores, although they may share a refilled shard. */
    private Stream<TopicImage> paused(Restore restore) {
        List<Restore> all = node.image().restores().all();
        return inScope(restore)
                .filter(topic -> all.stream().noneMatch(other -> other.id() != restore.id() && other.created(topic)))
                .filter(topic -> isPaused(topic)
                        && IntStream.range(0, topic.partitionCount())
                                .anyMatch(partition -> restore.covers(topic, partition)));
    }

    private static boolean isPaused(TopicImage topic) {
        return Boolean.parseBoolean(topic.configs().get(PAUSED));
    }

    private void alter(Stream<TopicImage> topics, List<ConfigChange.Operation> operations) throws IOException {
        inPages(
                topics,
                page -> node.submit(new Command.AlterConfigs(
                        page.stream()
                                .map(topic ->
                                        new ConfigChange(ConfigResourceType.TOPIC, topic.name(), false, operations))
                                .toList(),
                        false)));
    }

    /** Deletes the topics that a restore has created. No client has written to them. */
    void delete(Restore restore) throws IOException {
        inPages(
                Stream.concat(createdBy(restore), staged(restore)),
                page -> node.submit(new Command.DeleteTopics(page.stream()
                        .map(topic -> Command.TopicRef.of(topic.id()))
                        .toList())));
    }

    /** Deletes the staged topics, which clients cannot delete at this point. */
    void deleteStaged(Restore restore) throws IOException {
        inPages(staged(restore), page -> node.submit(command(restore, page.stream(), Stream.empty())));
    }

    Stream<TopicImage> createdBy(Restore restore) {
        return inScope(restore).filter(topic -> restore.created(topic) && !topic.isStaged());
    }

    Stream<TopicImage> staged(Restore restore) {
        return node.image().topicsWithPrefix(restore.stagedPrefix()).stream().filter(restore::created);
    }

    private Stream<TopicImage> inScope(Restore restore) {
        return node.image().topicsAfter(restore.spec().targetScope(), "").stream();
    }
}
