package io.braid.quorum.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.quorum.ProxiedVoters;
import io.braid.quorum.QuietProxy;
import io.braid.quorum.TestClusters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(240)
@Tag("release")
class SlowLinkTest extends ProxiedVoters {
    private static final long SLOW_BYTES_PER_SECOND = 100_000;

    /**
     * A snapshot chunk times out after 24 s. If the snapshot were a single chunk, this transfer would restart forever.
     */
    @Test
    void snapshotTransfersOverSlowLink() throws Exception {
        startAll();
        int behind = leader(nodes) == nodes.get(0) ? 1 : 0;
        nodes.get(behind).close();
        List<QuorumNode> others = new ArrayList<>(nodes);
        others.remove(behind);
        int topics = 0;
        // Only entire segments are purged.
        for (QuorumNode each : List.of(others.get(0), others.get(1), others.get(0))) {
            TestQuorum.await(
                    "the node is not the leader",
                    () -> each.leads() || leader(others).handOver(each.self()).join());
            for (int i = 0; i < 2 * SNAPSHOT_ENTRIES; i++) {
                topics += 100;
                create(others, TestClusters.topics(topics, 100, 240));
            }
        }
        long version = leader(others).image().version();
        QuietProxy link = proxies.get(behind);
        link.slowDown(SLOW_BYTES_PER_SECOND);
        long before = link.toServer();
        QuorumNode back = opened(start(behind + 1));
        nodes.set(behind, back);
        TestQuorum.await(
                "the follower does not catch up",
                Duration.ofSeconds(150),
                () -> back.image().version() >= version);
        long snapshot = Files.size(snapshots(behind + 1).get(0));
        assertThat(snapshot).isGreaterThan(25 * SLOW_BYTES_PER_SECOND);
        assertThat(link.toServer() - before).isBetween(snapshot, snapshot * 3 / 2);
    }

    private List<Path> snapshots(int id) throws IOException {
        Path raft = directory
                .resolve("node-" + id)
                .resolve(RaftSetup.GROUP.getUuid().toString());
        try (Stream<Path> files = Files.list(raft.resolve("sm"))) {
            return files.filter(file -> file.getFileName().toString().matches("snapshot\\.\\d+_\\d+"))
                    .toList();
        }
    }
}
