package io.braid.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.state.LocalController;
import io.braid.controller.state.RestoredErasures;
import io.braid.image.ClusterImage;
import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.ErasureTarget;
import io.braid.image.MetadataRecord;
import io.braid.image.Standby;
import io.braid.image.config.TopicScope;
import io.braid.image.receipt.ErasureLocation;
import io.braid.image.receipt.ErasureStep;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ErasureDecisionsTest {
    private final LocalController controller = LocalController.withOneBroker(1, "L", "h", 1);
    private int nextId;

    private void create(Stream<String> names) {
        controller.apply(new Command.CreateTopics(
                names.map(name -> NewTopic.of(new Uuid(1, ++nextId), name, 1, 1, Map.of()))
                        .toList(),
                new PoolPolicy(1, 1),
                false));
    }

    private Erasure erasure(TopicScope scope, ErasedKeys keys) {
        List<ErasureTarget> targets = controller
                .image()
                .topic(scope.name())
                .filter(topic -> !keys.hashes().isEmpty())
                .map(topic -> new ErasureTarget(
                        ErasureTarget.Kind.KEYS, topic.name(), topic.id(), List.of(new ErasureTarget.End(0, 5))))
                .stream()
                .toList();
        return new Erasure(
                new Erasure.Request(++nextId, scope, keys.hashes().size(), "u", 1, 2),
                Erasure.Origin.LOCAL,
                Erasure.State.RUNNING,
                0,
                keys,
                targets,
                List.of());
    }

    private Erasure ofKey(String topic) {
        return erasure(TopicScope.topic(topic), ErasedKeys.of(new Uuid(1, 2), List.of(new byte[] {'k'})));
    }

    private CommandResult start(Erasure erasure) {
        return controller.apply(new Command.AlterErasure(erasure, Optional.empty()));
    }

    private static ErasureLocation standby(String name) {
        return new ErasureLocation(ErasureLocation.Kind.STANDBY, name);
    }

    private Erasure complete(Erasure erasure, ErasureStep... steps) {
        controller.apply(new Command.ReportErasures(
                Erasure.State.RUNNING,
                List.of(new MetadataRecord.ErasureProgressed(erasure.id(), List.of(steps), true))));
        return controller.image().erasures().get(erasure.id()).orElseThrow();
    }

    private void recreate(String topic) {
        controller.apply(new Command.DeleteTopics(List.of(Command.TopicRef.of(
                controller.image().topic(topic).orElseThrow().id()))));
        create(Stream.of(topic));
    }

    @Test
    void hashIsTheStartOfTheSha256OfSaltAndKey() {
        assertThat(ofKey("t").keys().hashes()).containsExactly(new Uuid(0xd8f725bdfdc2a009L, 0x9f8c8b9ffc542d23L));
    }

    @Test
    void erasureOfAPrefixStartsWithItsLastDeletion() {
        create(IntStream.rangeClosed(0, ErasureDecisions.TOPICS_PER_COMMAND).mapToObj(i -> "a." + i));
        create(Stream.of("b"));
        Erasure erasure = erasure(TopicScope.prefix("a."), ErasedKeys.NONE);

        assertThat(start(erasure).value()).isEqualTo(ErasureDecisions.TOPICS_PER_COMMAND);
        assertThat(controller.image().erasures().all()).isEmpty();
        long version = start(erasure).version();

        assertThat(controller.image().erasures().pending()).containsExactly(erasure.at(version));
        create(Stream.of("a.later"));
        assertThat(start(erasure).ok()).isFalse();
        assertThat(controller.image().topicNames("", "")).containsExactly("a.later", "b");
    }

    @Test
    void endsOfAReplacedTopicAreRejected() {
        create(Stream.of("t"));
        Erasure stale = ofKey("t");
        recreate("t");

        assertThat(start(stale).message()).contains("created during the request");
    }

    @Test
    void completionWaitsForALateStandbyAndDiscardsTheHashes() {
        Erasure erasure = ofKey("t");
        start(erasure);
        controller.apply(new Command.AlterStandby(new Standby(new Uuid(5, 5), standby("w"), List.of(TopicScope.ALL))));
        controller.apply(
                new Command.AlterStandby(new Standby(new Uuid(6, 6), standby("x"), List.of(TopicScope.prefix("x")))));

        assertThat(complete(erasure).isFinished()).isFalse();
        assertThat(complete(erasure, ErasureStep.pending(standby("w"), "paused"))
                        .isFinished())
                .isFalse();
        assertThat(complete(erasure, ErasureStep.complete(standby("w"), 3)).keys())
                .isEqualTo(ErasedKeys.NONE);
    }

    @Test
    void keysBeyondTheBudgetAreRejectedUntilAnErasureCompletes() {
        ErasedKeys many = new ErasedKeys(
                Uuid.ZERO_UUID,
                IntStream.range(0, ErasureDecisions.MAX_KEYS)
                        .mapToObj(i -> new Uuid(0, i))
                        .toList());
        for (int i = 0; i < 8; i++) {
            assertThat(start(erasure(TopicScope.topic("t"), many)).ok()).isTrue();
        }
        Erasure excess = erasure(TopicScope.topic("t"), many);

        assertThat(start(excess).message()).contains("exceed their limit");
        complete(controller.image().erasures().all().get(0));
        assertThat(start(excess).ok()).isTrue();
    }

    @Test
    void restoreCoversPredecessorsButNotSuccessors() {
        create(Stream.of("gone", "keyed", "other"));
        ClusterImage before = controller.image();
        recreate("gone");
        recreate("keyed");
        start(erasure(TopicScope.topic("gone"), ErasedKeys.NONE));
        start(ofKey("keyed"));
        create(Stream.of("gone"));

        ClusterImage restored =
                RestoredErasures.applyTo(before, controller.image().erasures().all());

        assertThat(restored.topicNames("", "")).containsExactly("keyed", "other");
        assertThat(restored.topicsWithPrefix(""))
                .map(restored.erasures()::blocksReads)
                .containsExactly(true, false);
        assertThat(RestoredErasures.applyTo(controller.image(), List.of()).topic("gone"))
                .isPresent();
    }
}
