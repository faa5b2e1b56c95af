package io.braid.broker.mirror.promote;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.link.CopyEnd;
import io.braid.broker.link.MirrorActivity;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.LocalController;
import io.braid.controller.MirrorChange;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.controller.SnapshotCodec;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.MirrorSource;
import io.braid.image.MirrorState;
import io.braid.image.Promotion;
import io.braid.image.SecretSettings;
import io.braid.image.TopicImage;
import io.braid.image.TopicScope;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs promotions against the real controller, with pages of two partitions. */
class PromoterTest implements PromotionCalls {
    private static final Uuid LINK = new Uuid(77, 78);

    private final LocalController controller = LocalController.withOneBroker(1, "L", "h", 1);
    private final Map<String, Long> sourceEnds = new HashMap<>();
    private final Set<String> open = new HashSet<>();
    private final Set<String> refilled = new HashSet<>();
    private boolean sourceLost;
    private Runnable whenStopped = () -> {};
    private int offsetSyncs;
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
        assertThat(offsetSyncs).isZero();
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
            Promoter driver = new Promoter(LINK, id, this, 2);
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
        return new Promoter(LINK, apply(new MirrorChange.Promote(scope, force)).value(), this, 2);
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
        return controller.submit(command);
    }

    @Override
    public CompletableFuture<Void> discover() {
        return completedFuture(null);
    }

    @Override
    public CompletableFuture<List<CopyEnd>> copyEnds(ClusterImage image, List<Partition> partitions, boolean abort) {
        if (!partitions.get(0).topic().acceptsCopies()) {
            whenStopped.run();
        }
        if (abort) {
            partitions.forEach(one -> open.remove(one.label()));
        }
        return completedFuture(partitions.stream()
                .map(one -> new CopyEnd(10, open.contains(one.label()) ? 1 : 0, 7, 1, ""))
                .toList());
    }

    @Override
    public CompletableFuture<List<SourceEnd>> sourceEnds(List<Partition> partitions, List<CopyEnd> copies) {
        return sourceLost
                ? new CompletableFuture<>()
                : completedFuture(partitions.stream()
                        .map(one -> new SourceEnd(
                                sourceEnds.getOrDefault(one.label(), 10L), refilled.contains(one.label())))
                        .toList());
    }

    @Override
    public CompletableFuture<List<String>> finishOffsets(Predicate<String> topics) {
        offsetSyncs++;
        return sourceLost ? new CompletableFuture<>() : completedFuture(List.of());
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
