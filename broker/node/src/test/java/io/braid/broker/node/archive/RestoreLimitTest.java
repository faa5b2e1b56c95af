package io.braid.broker.node.archive;

import static io.braid.broker.node.Limit.Kind.STATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.NodeInternals;
import io.braid.broker.node.Limit;
import io.braid.broker.node.TestNode;
import io.braid.controller.Command;
import io.braid.image.Restore;
import io.braid.image.RestoreProgress;
import io.braid.image.Restores;
import io.braid.image.config.RestoreSpec;
import io.braid.image.config.TopicScope;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreLimitTest {
    @Test
    @Limit(
            kind = STATE,
            of = "Restores of topics or shards in progress",
            value = Restores.MAX_RUNNING,
            error = "`POLICY_VIOLATION`")
    void furtherRestoreIsRejected(@TempDir Path dir) throws Exception {
        try (TestNode node = TestNode.start(dir)) {
            for (int id = 1; id <= Restores.MAX_RUNNING + 1; id++) {
                var spec =
                        new RestoreSpec(TopicScope.topic("t"), "t" + id, List.of(), false, RestoreSpec.OnConflict.FAIL);
                var restore = new Restore(id, spec, "p", 1, Restore.Phase.CREATING, RestoreProgress.planned(1, 0), "");
                assertThat(NodeInternals.submit(
                                        node.node(), new Command.AlterRestore(restore, Command.AlterRestore.NEW))
                                .error())
                        .isEqualTo(id <= Restores.MAX_RUNNING ? Errors.NONE : Errors.POLICY_VIOLATION);
            }
        }
    }
}
