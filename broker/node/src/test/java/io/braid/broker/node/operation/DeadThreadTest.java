package io.braid.broker.node.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.BraidNode;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.node.TestNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class DeadThreadTest {
    @TempDir
    Path data;

    @Test
    void nodeStopsWhenAnIrreplaceableThreadDies() throws Exception {
        try (BraidNode node = BraidNode.start(NodeConfig.parse(TestNode.config(data)))) {
            Thread replaced = new Thread(() -> {}, "braid-groups");
            node.onThreadDied(replaced, new IllegalStateException("a task failed"));
            node.onThreadDied(new Thread(() -> {}, "braid-login"), new StackOverflowError());
            node.onThreadDied(new Thread(() -> {}, "braid-admin-1"), new StackOverflowError());
            Thread shards = new Thread(() -> {}, "braid-shard-2");
            node.onThreadDied(shards, new StackOverflowError("gone"));

            assertThat(node.awaitStopped())
                    .hasValueSatisfying(reason -> assertThat(reason).contains("braid-shard-2", "gone"));
        }
    }
}
