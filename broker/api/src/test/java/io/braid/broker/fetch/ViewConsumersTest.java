package io.braid.broker.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.view.SkippedRecords;
import io.braid.controller.Command;
import io.braid.controller.LocalController;
import io.braid.controller.MetadataVersion;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ViewConsumersTest {
    private static final Uuid VIEW = new Uuid(3, 4);
    private final SkippedRecords skipped = new SkippedRecords(NodeRuntime.SYSTEM);
    private long nowMs;
    private boolean written;
    private final ViewConsumers consumers = new ViewConsumers(
            1,
            () -> nowMs,
            (view, partition, offset) -> CompletableFuture.completedFuture(written && offset > 0),
            skipped);

    @Test
    void onlyAConnectedApplicationThatNeverFetchesAWrittenPartitionIsReported() {
        LocalController controller = new LocalController();
        controller.apply(new Command.CreateCluster("test", MetadataVersion.LATEST));

        long epoch = controller
                .apply(new Command.RegisterBroker(
                        1, new Uuid(1, 1), "", List.of(), List.of(), Optional.empty(), MetadataVersion.supported(), -1))
                .value();
        controller.apply(new Command.UnfenceBroker(1, epoch));
        controller.apply(new Command.CreateTopics(
                List.of(NewTopic.of(VIEW, "all", 2, 1, Map.of())), new PoolPolicy(2, 1), false));
        connect("alone");
        connect("member-1");
        var owner = connect("member-2");
        var stopped = connect("stopped");
        consumers.onAdded(VIEW, 1);
        owner.onFetched(VIEW, 1, 0, "member-2");
        stopped.close();

        nowMs += ViewConsumers.GRACE_MS;
        consumers.poll(controller.image());
        assertThat(skipped.count(SkippedRecords.Cause.ADDED_PARTITIONS)).isZero();

        written = true;
        for (int i = 0; i < 2; i++) {
            nowMs += ViewConsumers.GRACE_MS;
            consumers.poll(controller.image());
            assertThat(skipped.count(SkippedRecords.Cause.ADDED_PARTITIONS)).isOne();
        }
    }

    private ViewConsumers.Connection connect(String clientId) {
        var connection = consumers.new Connection();
        connection.onFetched(VIEW, 0, 5, clientId);
        return connection;
    }
}
