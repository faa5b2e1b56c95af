package io.braid.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.state.LocalController;
import io.braid.controller.state.SnapshotCodec;
import io.braid.image.CreationStamps;
import io.braid.image.Restore;
import io.braid.image.Restore.Phase;
import io.braid.image.RestoreProgress;
import io.braid.image.Restores;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.config.RestoreSpec;
import io.braid.image.config.TopicScope;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class RestoreDecisionsTest {
    private final LocalController controller = new Brokers(1).controller();
    private final Restore restore = restore(1);

    @Test
    void formerDriverAndCanceledRestoreCannotFinish() {
        alter(restore, Command.AlterRestore.NEW);
        assertThat(alter(restore.drivenBy(2), 1)).isTrue();
        assertThat(alter(in(restore, Phase.DONE), 1)).isFalse();
        assertThat(alter(in(restore, Phase.CANCELING), 2)).isTrue();
        assertThat(alter(in(restore, Phase.DONE), 1)).isFalse();
        assertThat(controller
                        .apply(new Command.CreateRestoredTopics(1, List.of(), creation(new Uuid(1, 2), 1)))
                        .ok())
                .isFalse();
    }

    @Test
    void topicIsReplacedOnlyAfterStagingAndIfItsSuccessorCanBeCreated() {
        controller.apply(creation(new Uuid(1, 2), 1));
        TopicImage old = controller.image().topic("t1").orElseThrow();
        alter(restore, Command.AlterRestore.NEW);
        Uuid id = restore.idFor(old);
        assertThat(id).as("ids are persisted").isEqualTo(new Uuid(0x1e3779b98ef1b1deL, 0xcc79d6af53e8e13bL));

        assertThat(restore.twinOf(id).getMostSignificantBits()).isEqualTo(0x1e3779b98ef1b1dfL);
        var swap = new Command.CreateRestoredTopics(1, List.of(old.id()), creation(id, 1));

        stage(old);
        assertThat(controller.apply(swap).ok()).isFalse();
        alter(in(restore, Phase.SWAPPING), 1);
        controller.apply(new Command.CreateRestoredTopics(1, List.of(old.id()), creation(id, 9)));
        controller.apply(new Command.CreateRestoredTopics(1, List.of(old.id()), creation(new Uuid(3, 4), 1)));
        assertThat(controller.image().topic("t1")).contains(old);
        controller.apply(swap);
        assertThat(controller
                        .image()
                        .restores()
                        .blocks(controller.image().topic("t1").orElseThrow(), 0))
                .isTrue();
        assertThat(controller.image().restores().blocks(old, 0)).isFalse();
    }

    @Test
    void stagedRecordsStayUntilTheNewTopicHasThemOrIsDeleted() {
        controller.apply(creation(new Uuid(1, 2), 1));
        TopicImage old = controller.image().topic("t1").orElseThrow();
        Uuid id = restore.idFor(old);
        alter(restore, Command.AlterRestore.NEW);
        stage(old);
        alter(in(restore, Phase.SWAPPING), 1);
        controller.apply(new Command.CreateRestoredTopics(1, List.of(old.id()), creation(id, 1)));
        assertThat(delete(id)).isFalse();

        for (Phase phase : List.of(Phase.SWAPPING, Phase.FILLING)) {
            assertThat(alter(in(restore, phase), 1)).isTrue();
            assertThat(alter(in(restore, Phase.CANCELING), 1)).isFalse();
            assertThat(delete(restore.twinOf(id))).isFalse();
        }

        assertThat(delete(id)).isTrue();
        assertThat(delete(restore.twinOf(id))).isTrue();
    }

    @Test
    void restoredTopicIsNewOnlyForEarlierGroups() {
        alter(restore, Command.AlterRestore.NEW);
        long before = controller.image().version();

        controller.apply(new Command.CreateRestoredTopics(1, List.of(), creation(new Uuid(3, 4), 1)));

        var image = controller.image();
        TopicImage topic = image.topic(new Uuid(3, 4)).orElseThrow();
        assertThat(CreationStamps.firstAfter(before, topic, image)).isZero();
        assertThat(CreationStamps.firstAfter(image.version(), topic, image)).isOne();
    }

    @Test
    void logOfLevel15ReplaysItsEarlyReplacement() {
        LocalController old = new Brokers(1, (short) 15).controller();
        old.apply(creation(new Uuid(1, 2), 1));
        old.apply(new Command.AlterRestore(restore, Command.AlterRestore.NEW));

        old.apply(new Command.CreateRestoredTopics(1, List.of(new Uuid(1, 2)), creation(new Uuid(3, 4), 1)));

        assertThat(old.image().topic(new Uuid(3, 4)).orElseThrow().configs()).isEmpty();
    }

    @Test
    void restoresAreBoundedAndSurviveASnapshot() {
        for (int id = 1; id <= 50; id++) {
            assertThat(alter(restore(id), Command.AlterRestore.NEW)).isEqualTo(id < 50);
            if (id >= Restores.MAX_RUNNING && id < 49) {
                alter(in(restore(id), Phase.DONE), 1);
            }
        }
        SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder();
        SnapshotCodec.encode(controller.image(), decoder::accept);
        assertThat(decoder.finish().image().restores().all())
                .hasSize(32)
                .contains(restore)
                .isEqualTo(controller.image().restores().all());
    }

    @Test
    void restoreToAnotherNameIsForgottenOnlyAfterItsCopiesAreDeleted() {
        Uuid first = copy(1, "source");
        Uuid copyOfFirst = copy(2, "copy1");
        for (int id = 3; id <= Restores.MAX_KEPT_COPIES; id++) {
            copy(id, "source");
        }
        Restore extra = copying(5000, "source");
        assertThat(alter(extra, Command.AlterRestore.NEW)).isFalse();
        assertThat(alter(restore(6000), Command.AlterRestore.NEW)).isTrue();

        delete(first);
        assertThat(alter(extra, Command.AlterRestore.NEW))
                .as("the first restore links the source to copy2")
                .isFalse();
        delete(copyOfFirst);
        assertThat(alter(extra, Command.AlterRestore.NEW)).isTrue();

        Restores kept = controller.image().restores();
        assertThat(kept.get(1)).isPresent();
        assertThat(kept.get(2)).isEmpty();
        SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder();
        SnapshotCodec.encode(controller.image(), decoder::accept);
        assertThat(decoder.finish().image().restores().all()).isEqualTo(kept.all());
    }

    private Uuid copy(int id, String source) {
        Restore copy = copying(id, source);
        assertThat(alter(copy, Command.AlterRestore.NEW)).isTrue();
        Uuid topic = copy.twinOf(new Uuid(id, 0));
        var created = NewTopic.of(topic, copy.spec().target(), 1, 1, Map.of());
        controller.apply(new Command.CreateRestoredTopics(
                id, List.of(), new Command.CreateTopics(List.of(created), PoolPolicy.DEFAULT, false)));
        alter(in(copy, Phase.DONE), 1);
        return topic;
    }

    private static Restore copying(int id, String source) {
        var spec =
                new RestoreSpec(TopicScope.topic(source), "copy" + id, List.of(), false, RestoreSpec.OnConflict.FAIL);
        return new Restore(id, spec, "p", 1, Phase.CREATING, RestoreProgress.planned(1, 0), "");
    }

    @Test
    void shardIsNotRefilledDuringAMove() {
        Uuid id = new Uuid(1, 2);
        controller.apply(creation(id, 1));
        int shard = controller.image().topic(id).orElseThrow().shardOf(0);
        var spec = new RestoreSpec(TopicScope.ALL, "", List.of(shard), false, RestoreSpec.OnConflict.FAIL);
        var refill = new Restore(1, spec, "p", 1, Phase.CREATING, restore.progress(), "");

        controller.apply(
                new Command.MovePartitions(List.of(new MoveStep(id, 0, new MoveStep.ToShard(shard ^ 1, false)))));
        assertThat(alter(refill, Command.AlterRestore.NEW)).isFalse();

        controller.apply(new Command.MovePartitions(List.of(new MoveStep(id, 0, new MoveStep.Cancel()))));
        assertThat(alter(refill, Command.AlterRestore.NEW)).isTrue();
    }

    private void stage(TopicImage old) {
        var staged = new NewTopic(
                restore.twinOf(restore.idFor(old)),
                restore.stagedPrefix() + old.id(),
                1,
                1,
                true,
                false,
                Configs.EMPTY);
        controller.apply(new Command.CreateRestoredTopics(
                1, List.of(), new Command.CreateTopics(List.of(staged), PoolPolicy.DEFAULT, false)));
    }

    private boolean delete(Uuid id) {
        return controller
                .apply(new Command.DeleteTopics(List.of(Command.TopicRef.of(id))))
                .items()
                .get(0)
                .ok();
    }

    private boolean alter(Restore next, int previousDriver) {
        return controller.apply(new Command.AlterRestore(next, previousDriver)).ok();
    }

    private static Restore in(Restore restore, Phase phase) {
        return restore.with(phase, restore.progress(), "");
    }

    private static Restore restore(int id) {
        var spec =
                new RestoreSpec(TopicScope.topic("t" + id), "t" + id, List.of(), false, RestoreSpec.OnConflict.REPLACE);
        return new Restore(id, spec, "p", 1, Phase.CREATING, RestoreProgress.planned(1, 0), "");
    }

    private static Command.CreateTopics creation(Uuid id, int replicas) {
        return new Command.CreateTopics(
                List.of(NewTopic.of(id, "t1", 1, replicas, Map.of())), PoolPolicy.DEFAULT, false);
    }
}
