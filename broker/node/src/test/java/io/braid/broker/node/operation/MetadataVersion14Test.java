package io.braid.broker.node.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.ReleasedData;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts a node on data at metadata.version 14, where two partitions moved during a transaction that then aborted. */
@Timeout(180)
class MetadataVersion14Test {
    @TempDir
    Path data;

    @Test
    void movedPartitionsAndViewAreLoaded() throws Exception {
        ReleasedData.unpack("metadata-version-14-node.zip", data);

        try (TestNode node = TestNode.start(data)) {
            assertThat(MetadataVersion10Test.read(node, "plain", 1)).containsExactly("before", "after");
            assertThat(MetadataVersion10Test.read(node, "viewed.a", 1)).containsExactly("before", "after");
            assertThat(MetadataVersion10Test.read(node, "all", 2)).containsExactlyInAnyOrder("before", "after");
            assertThat(new TestMoves(node).relocation("viewed.a", 0).leftovers())
                    .hasSize(1);
        }
    }
}
