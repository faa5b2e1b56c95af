package io.braid.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.image.Restore;
import io.braid.image.Restore.Phase;
import io.braid.image.RestoreProgress;
import io.braid.image.RestoreSpec;
import io.braid.image.Restores;
import io.braid.image.TopicImage;
import io.braid.image.TopicScope;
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
    void topicIsReplacedOnlyIfItsSuccessorCanBeCreated() {
        controller.apply(creation(new Uuid(1, 2), 1));
        TopicImage old = controller.image().topic("t1").orElseThrow();
        alter(restore, Command.AlterRestore.NEW);
        Uuid id = restore.idFor(old);
        assertThat(id).as("ids are persisted").isEqualTo(new Uuid(0x1e3779b98ef1b1deL, 0xcc79d6af53e8e13bL));

        controller.apply(new Command.CreateRestoredTopics(1, List.of(old.id()), creation(id, 9)));
        assertThat(controller.image().topic("t1")).contains(old);
        controller.apply(new Command.CreateRestoredTopics(1, List.of(old.id()), creation(id, 1)));
        assertThat(controller
                        .image()
                        .restores()
                        .blocks(controller.image().topic("t1").orElseThrow(), 0))
                .isTrue();
        assertThat(controller.image().restores().blocks(old, 0)).isFalse();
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
