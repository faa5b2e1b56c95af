package io.braid.broker.archive.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.handler.MetadataSource;
import io.braid.broker.peer.BackupStepResponse;
import io.braid.broker.shard.LogHistory;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.controller.state.LocalController;
import io.braid.image.ClusterImage;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The broker learns of changes only from the response to a command, like one that was paused. */
class PointLeadersTest implements MetadataSource {
    private final LocalController controller = LocalController.withOneBroker(1, "PLAINTEXT", "localhost", 1);
    private ClusterImage image;
    private boolean isolated;

    @Override
    public ClusterImage image() {
        return image;
    }

    @Override
    public NodeRuntime runtime() {
        return NodeRuntime.SYSTEM;
    }

    @Override
    public CompletableFuture<CommandResult> submit(Command command) {
        if (isolated) {
            return CompletableFuture.failedFuture(new TimeoutException());
        }
        image = controller.image();
        return controller.submit(command);
    }

    @BeforeEach
    void createTopic() {
        controller.apply(new Command.CreateTopics(
                List.of(NewTopic.of(new Uuid(1, 2), "t", 2, -1, Map.of())), PoolPolicy.DEFAULT, false));
        image = controller.image();
    }

    @Test
    void currentLeadersReportTheirHistories() throws Exception {
        assertThat(leaders().histories()).isNotEmpty().hasSameSizeAs(image.shards());
    }

    @Test
    void historyOfReplacedLeaderIsRejected() {
        controller.apply(
                new Command.FenceBroker(1, image.broker(1).orElseThrow().epoch()));

        assertThatThrownBy(leaders()::histories).isInstanceOf(IOException.class).hasMessageContaining("new leader");
    }

    @Test
    void historyIsRejectedWithoutAController() {
        isolated = true;

        assertThatThrownBy(leaders()::histories)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("did not confirm the leaders");
    }

    private PointLeaders leaders() {
        return new PointLeaders(this, (broker, request, timeout) -> {
            ByteWriter out = new ByteWriter();
            out.writeList(
                    request.shards(),
                    (to, shard) -> LogHistory.write(to, new LogHistory(shard.id(), 0, -1, List.of())));
            return CompletableFuture.completedFuture(new BackupStepResponse(out.toByteArray()));
        });
    }
}
