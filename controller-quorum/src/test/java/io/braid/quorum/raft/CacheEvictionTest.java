package io.braid.quorum.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.quorum.TestClusters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class CacheEvictionTest {
    private static final String ID = "17";

    @TempDir
    Path directory;

    @Test
    void evictionThreadStopsBeforeLogCloses() throws Exception {
        Voter self = new Voter(Integer.parseInt(ID), 0, "127.0.0.1", TestQuorum.freePort());
        QuorumConfig config = new QuorumConfig(
                self, List.of(self), "127.0.0.1", directory, Duration.ofSeconds(2), Duration.ofSeconds(4), 50);
        try (RaftServer server = RaftSetup.newServer(
                config,
                new MetadataStateMachine(
                        1, new MetadataReplica(TestClusters.store(directory), TestClusters::unexpected)))) {
            server.start();
            assertThat(evicts()).isTrue();

            CacheEviction.end(server);

            assertThat(evicts()).isFalse();
        }
    }

    private static boolean evicts() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().startsWith(ID + "@")
                        && thread.getName().contains("cacheEviction"));
    }
}
