package io.braid.broker.mirror.promote;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.link.CopyEnd;
import io.braid.broker.link.MirrorActivity;
import io.braid.broker.mirror.source.CopyFault;
import io.braid.broker.mirror.sync.SyncNote;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.MirrorChange;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.controller.state.LocalController;
import io.braid.controller.state.SnapshotCodec;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.config.TopicScope;
import io.braid.image.link.MirrorSource;
import io.braid.image.link.MirrorState;
import io.braid.image.link.Promotion;
import io.braid.image.link.SecretSettings;
import io.braid.image.link.TopicMirror;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs promotions against the real controller, with pages of two partitions. */
class PromoterTest implements PromotionCalls {
    private static final Uuid LINK = new Uuid(77, 78);
    private static final long QUIET_MS = 5_000;

    private LocalController controller = LocalController.withOneBroker(1, "L", "h", 1);
    private final Map<String, Long> sourceEnds = new HashMap<>();
    private final Set<String> open = new HashSet<>();
    private final Set<String> refilled = new HashSet<>();
    private boolean sourceLost;
    private Runnable whenStopped = () -> {};
    private List<SyncNote> topicGaps = List.of();
    private List<SyncNote> groupGaps = List.of();
    /** The changes that the source's feed reports; empty for a source without one. */
    private Optional<List<TopicPartition>> changes = Optional.empty();

    private Runnable onDiscovery = () -> {};
    private CompletableFuture<Void> offsetPass = completedFuture(null);
    private int offsetPasses;

    private long copyEnd = 10;
    /** The number of times that the offsets were copied while the topics were stopped. */
    private int offsetSyncs;
    /** The calls, and the topics and partitions that they name or that brokers see as changed. */
    private int cost;

    private long nowMs;

    @BeforeEach
    void createLink() {
        apply(new MirrorChange.CreateLink("l", new MirrorSource("h:1", SecretSettings.NONE, "other"), List.of(), 0));
        copy("a", 3);
        copy("b", 1);
        copy("c", 2);
    }

    @Test
    void promotionWaitsForLagAndOpenTransactions() {
        sourceEnds.put("a-2", 15L);
        open.add("c-1");
        Promoter promoter = promote(TopicScope.ALL, false);

        run(promoter);
        assertThat(promoter.waitingFor()).contains("a-2 lags by 5");
        sourceEnds.clear();
        run(promoter);
        assertThat(promoter.waitingFor()).contains("c-1 has an open transaction");
        assertThat(topic("a").acceptsCopies()).isTrue();
        open.clear();
        run(promoter);

        assertThat(link().finished()).isTrue();
        assertThat(link().promotions().get(0).report()).isEmpty();
        assertThat(topic("c").isMirrored()).isFalse();
        assertThat(offsetSyncs).isOne();
    }

    @Test
    void recordThatArrivesWhileTopicsStopReturnsThemToCopying() {
        whenStopped = () -> sourceEnds.put("c-1", 11L);
        Promoter promoter = promote(TopicScope.ALL, false);

        run(promoter);

        assertThat(promoter.waitingFor()).contains("c-1 lags by 1");
        assertThat(controller.image().topicsWithPrefix("")).allMatch(TopicImage::acceptsCopies);
        assertThat(link().promotions().get(0).phase()).isEqualTo(Promotion.Phase.WAITING);
    }

    @Test
    void partitionThatIsRefilledWhileTopicsStopNeedsForce() {
        whenStopped = () -> refilled.add("b-0");
        Promoter promoter = promote(TopicScope.ALL, false);

        run(promoter);

        assertThat(promoter.waitingFor()).contains("b-0 cannot catch up", "truncated", "--topic b --force");
        assertThat(controller.image().topicsWithPrefix("")).allMatch(TopicImage::acceptsCopies);
    }

    @Test
    void forcedPromotionWithoutSourceAbortsAndReportsAcrossDrivers() {
        sourceLost = true;
        open.add("c-1");
        long id = apply(new MirrorChange.Promote(TopicScope.ALL, true)).value();

        while (!link().finished()) {
            int step = link().promotion(id).orElseThrow().step();
            Promoter driver = new Promoter(LINK, id, this, QUIET_MS, 2);
            for (int i = 0; link().promotion(id).orElseThrow().step() == step; i++) {
                assertThat(i).isLessThan(1_000);
                driver.poll(controller.image(), nowMs += 1_000);
            }
        }

        assertThat(open).isEmpty();
        assertThat(String.join("\n", link().promotion(id).orElseThrow().report()))
                .contains("may be missing", "c-1 had an open transaction", "may be split", "group offsets");
    }

    @Test
    void forcedPromotionReportsACopyThatLacksNewPartitions() {
        topicGaps = List.of(
                new SyncNote(SyncNote.Kind.TOPIC, "b", "cannot be updated", "").asGap(),
                new SyncNote(SyncNote.Kind.TOPIC, "c", "cannot be updated", "").asGap());

        run(promote(TopicScope.topic("b"), true));

        assertThat(link().promotions().get(0).report())
                .singleElement()
                .asString()
                .contains("topic b lacks partitions");
    }

    @Test
    void forcedPromotionOfAPausedLinkReportsThatTopicsMayBeMissing() {
        apply(MirrorChange.AlterLink.pause(true));

        run(promote(TopicScope.ALL, true));

        assertThat(link().promotions().get(0).report())
                .anyMatch(line -> line.contains("new topics and partitions may be missing"));
    }

    @Test
    void forcingOneTopicUnblocksTheOuterPromotion() {
        sourceEnds.put("b-0", -1L);
        Promoter outer = promote(TopicScope.ALL, false);
        run(outer);
        assertThat(outer.waitingFor()).contains("--topic b --force");

        run(promote(TopicScope.topic("b"), true));
        assertThat(topic("b").isMirrored()).isFalse();
        assertThat(topic("a").acceptsCopies()).isTrue();
        run(outer);

        assertThat(link().finished()).isTrue();
        assertThat(apply(new MirrorChange.DeleteLink()).ok()).isTrue();
    }

    @Test
    void producerWhoseRecordsAreCopiedPromptlyBlocksThePromotion() {
        Promoter promoter = promote(TopicScope.ALL, false);
        for (int tick = 0; tick < 600; tick++) {
            sourceEnds.put("b-0", 10L + tick / 40); // one record every 4 s
            copyEnd = topic("b").acceptsCopies() ? sourceEnds.get("b-0") : copyEnd;
            promoter.poll(controller.image(), nowMs += 100);
        }

        assertThat(promoter.waitingFor()).contains("a producer is still writing to b-0");
        assertThat(link().promotions().get(0).step())
                .as("one attempt to stop the topics")
                .isEqualTo(2);
        run(promoter);
        assertThat(link().finished()).isTrue();
    }

    @Test
    void gapsThatAppearWhileTopicsStopReturnThemToCopying() {
        whenStopped = () -> {
            topicGaps = List.of(new SyncNote(SyncNote.Kind.TOPIC, "a2", "missing", "").asGap());
        };
        Promoter promoter = promote(TopicScope.prefix("a"), false);
        run(promoter);
        assertThat(promoter.waitingFor()).contains("topic a2: missing");
        assertThat(topic("a").acceptsCopies()).isTrue();

        topicGaps = List.of(new SyncNote(SyncNote.Kind.TOPIC, "outside", "missing", "").asGap());
        whenStopped = () -> {
            groupGaps = List.of(new SyncNote(SyncNote.Kind.GROUP, "g", "skipped", "").asGap());
        };
        run(promoter);
        assertThat(promoter.waitingFor()).contains("group g: skipped");
        assertThat(topic("a").acceptsCopies()).isTrue();

        run(promote(TopicScope.prefix("a"), true));
        assertThat(link().promotions().get(0).report()).containsExactly("group g: skipped");
        assertThat(topic("b").acceptsCopies()).isTrue();
    }

    @Test
    void continualDeletionsOfEmptyTopicsDoNotRestartThePromotion() {
        for (int i = 0; i < 10; i++) {
            copy("empty" + i, 1);
        }
        onDiscovery = () -> {
            if (link().hasStopped(topic("a"))) {
                deleteOrphan("empty" + (sourceEnds.size() - 1));
                sourceEnds.put("empty" + sourceEnds.size() + "-0", -1L);
            }
        };

        run(promote(TopicScope.ALL, false));

        assertThat(link().finished()).isTrue();
        assertThat(link().promotions().get(0).step()).as("one step per phase").isEqualTo(3);
        assertThat(controller.image().topic("empty0")).isEmpty();
    }

    @Test
    void deletedTopicWhoseCopyRemainsReturnsTheOthersToCopying() {
        whenStopped = () -> sourceEnds.put("b-0", -1L);
        Promoter promoter = promote(TopicScope.ALL, false);

        run(promoter);

        assertThat(promoter.waitingFor()).contains("b-0 cannot catch up");
        assertThat(topic("a").acceptsCopies()).isTrue();
    }

    private void deleteOrphan(String name) {
        controller.image().topic(name).ifPresent(copy -> {
            apply(new MirrorChange.SetFaults(List.of(new MirrorChange.PartitionFault(
                    copy.id(), TopicMirror.Fault.ALL_PARTITIONS, CopyFault.DELETED.label()))));
            apply(new MirrorChange.DeleteOrphans(List.of(copy.id()), false));
        });
    }

    @Test
    void slowPassThatFindsAGapDelaysTheNextPassButNotAForcedPromotion() {
        groupGaps = List.of(new SyncNote(SyncNote.Kind.GROUP, "g", "skipped", "").asGap());
        offsetPass = new CompletableFuture<>();
        Promoter promoter = promote(TopicScope.ALL, false);
        promoter.poll(controller.image(), 0);
        offsetPass.complete(null);
        promoter.poll(controller.image(), 10_000);

        promoter.poll(controller.image(), 49_000);
        assertThat(offsetPasses).isOne();

        apply(new MirrorChange.Promote(TopicScope.ALL, true));
        promoter.poll(controller.image(), 49_000);
        assertThat(link().promotions().get(0).phase()).isEqualTo(Promotion.Phase.FENCING);
    }

    @Test
    void idleTopicsAddNothingToTheCost() {
        for (String mode : List.of("unforced", "forced", "lost")) {
            assertThat(costOfPromoting(5_000, mode))
                    .as(mode)
                    .isEqualTo(costOfPromoting(5, mode))
                    .isLessThan(30);
        }
    }

    private int costOfPromoting(int idleTopics, String mode) {
        controller = LocalController.withOneBroker(1, "L", "h", 1);
        createLink();
        for (int i = 0; i < idleTopics; i++) {
            copy("idle" + i, 1);
        }
        changes = Optional.of(List.of());
        sourceLost = mode.equals("lost");
        cost = 0;
        run(promote(TopicScope.ALL, !mode.equals("unforced")));
        assertThat(controller.image().topicsWithPrefix("")).noneMatch(TopicImage::isMirrored);
        return cost;
    }

    @Test
    void idlePartitionIsComparedIfTheFeedReportsItOrIsReset() {
        for (boolean reset : List.of(false, true)) {
            sourceEnds.clear();
            changes = Optional.of(List.of());
            whenStopped = () -> {
                sourceEnds.put("a-1", 11L);
                changes = reset ? Optional.empty() : Optional.of(List.of(new TopicPartition("a", 1)));
            };
            Promoter promoter = promote(TopicScope.ALL, false);

            run(promoter);

            assertThat(promoter.waitingFor()).contains("a-1 lags by 1");
        }
    }

    @Test
    void cancelingDuringTheQuietPeriodResumesTheCopies() {
        Promoter promoter = promote(TopicScope.ALL, false);
        promoter.poll(controller.image(), 0);
        promoter.poll(controller.image(), 0);
        assertThat(topic("a").acceptsCopies()).isFalse();

        assertThat(apply(new MirrorChange.CancelPromotion(TopicScope.ALL)).value())
                .isOne();

        assertThat(controller.image().topicsWithPrefix("")).allMatch(TopicImage::acceptsCopies);
    }

    @Test
    void promotedPrefixHasTheSameImageAsItsSnapshot() {
        for (int i = 0; i < 200; i++) {
            copy((i % 5 == 0 ? "x" : "y") + i, i < 10 ? 40 : 1);
        }
        apply(new MirrorChange.SetFaults(
                List.of(new MirrorChange.PartitionFault(topic("x10").id(), 0, "fault"))));

        run(promote(TopicScope.prefix("x"), true));

        SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder();
        SnapshotCodec.encode(controller.image(), decoder::accept);
        assertThat(decoder.finish().image()).isEqualTo(controller.image());
        assertThat(controller.image().topicsWithPrefix(""))
                .allMatch(topic -> topic.isMirrored() != topic.name().startsWith("x"));
        assertThat(controller.image().sumOverTopics(shape -> shape.isMirrored() ? 0 : 1))
                .isEqualTo(40);
    }

    @Test
    void controllerRejectsStaleAndPrematureSteps() {
        long id = apply(new MirrorChange.Promote(TopicScope.ALL, false)).value();
        apply(new MirrorChange.AdvancePromotion(id, 0, Promotion.Phase.FENCING, List.of()));
        List<Uuid> ids = List.of(topic("a").id());

        assertThat(List.of(
                        new MirrorChange.SetTopicStates(id, 0, MirrorState.STOPPING, ids),
                        new MirrorChange.SetTopicStates(id, 1, MirrorState.PROMOTED, ids),
                        new MirrorChange.AdvancePromotion(id, 1, Promotion.Phase.FINISHING, List.of())))
                .allSatisfy(change -> assertThat(apply(change).error()).isEqualTo(Errors.INVALID_UPDATE_VERSION));
        assertThat(copy("late", 1).ok()).isFalse();
    }

    @Test
    void topicThatIsCopiedAgainGetsANewIdThatSnapshotsKeep() {
        TopicImage first = topic("a");
        controller.apply(new Command.DeleteTopics(List.of(Command.TopicRef.named("a"))));
        copy("a", 3);
        SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder();
        SnapshotCodec.encode(controller.image(), decoder::accept);

        assertThat(topic("a").id()).isNotEqualTo(first.id());
        assertThat(topic("a").sourceId()).isEqualTo(first.sourceId());
        assertThat(decoder.finish().image()).isEqualTo(controller.image());
    }

    private CommandResult.Item copy(String name, int partitions) {
        NewTopic topic = NewTopic.of(new Uuid(5, name.hashCode()), name, partitions, 1, Map.of());
        return apply(new MirrorChange.CreateMirroredTopics(
                        new Command.CreateTopics(List.of(topic), PoolPolicy.DEFAULT, false), true))
                .items()
                .get(0);
    }

    private Promoter promote(TopicScope scope, boolean force) {
        return new Promoter(LINK, apply(new MirrorChange.Promote(scope, force)).value(), this, QUIET_MS, 2);
    }

    private void run(Promoter promoter) {
        for (int i = 0; i < 100; i++) {
            promoter.poll(controller.image(), nowMs += 1_000);
        }
    }

    private CommandResult apply(MirrorChange change) {
        return controller.apply(new Command.Mirror(LINK, change));
    }

    private MirrorLink link() {
        return controller.image().mirrorLink(LINK).orElseThrow();
    }

    private TopicImage topic(String name) {
        return controller.image().topic(name).orElseThrow();
    }

    @Override
    public CompletableFuture<CommandResult> submit(Command command) {
        ClusterImage before = controller.image();
        CommandResult result = controller.apply(command);
        cost += 1 + controller.image().changesSince(before).topicsChanged().size();
        if (link().hasStopped(topic("a"))) {
            whenStopped.run();
        }
        return completedFuture(result);
    }

    @Override
    public CompletableFuture<List<SyncNote>> discover() {
        onDiscovery.run();
        return completedFuture(topicGaps);
    }

    @Override
    public CompletableFuture<Optional<List<TopicPartition>>> sourceChanges(Promotion promotion, boolean restart) {
        cost++;
        return sourceLost ? new CompletableFuture<>() : completedFuture(changes);
    }

    @Override
    public CompletableFuture<Optional<List<TopicPartition>>> unsettled(
            ClusterImage image, TopicScope scope, boolean confirm) {
        cost++;
        return completedFuture(Optional.of(List.of(new TopicPartition("c", 1))));
    }

    @Override
    public CompletableFuture<List<CopyEnd>> copyEnds(ClusterImage image, List<Partition> partitions, boolean abort) {

        cost += partitions.size();
        if (abort) {
            partitions.forEach(one -> open.remove(one.label()));
        }
        return completedFuture(partitions.stream()
                .map(one -> new CopyEnd(copyEnd, open.contains(one.label()) ? 1 : 0, 7, 1, ""))
                .toList());
    }

    @Override
    public CompletableFuture<List<SourceEnd>> sourceEnds(List<Partition> partitions, List<CopyEnd> copies) {
        return sourceLost
                ? new CompletableFuture<>()
                : completedFuture(partitions.stream()
                        .map(one -> new SourceEnd(
                                sourceEnds.getOrDefault(one.label(), copyEnd), refilled.contains(one.label())))
                        .toList());
    }

    @Override
    public CompletableFuture<List<SyncNote>> finishOffsets(Predicate<String> topics) {
        offsetSyncs += topic("a").acceptsCopies() ? 0 : 1;
        offsetPasses++;
        return sourceLost ? new CompletableFuture<>() : offsetPass.thenApply(done -> groupGaps);
    }

    @Override
    public CompletableFuture<MirrorActivity> activity() {
        return completedFuture(MirrorActivity.IDLE);
    }

    @Override
    public CompletableFuture<Void> announce(ClusterImage image) {
        return completedFuture(null);
    }
}
