package io.braid.quorum.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.image.ControllerImage;
import io.braid.quorum.TestClusters;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("integration")
class PromptCandidateTest {
    /** Far longer than an election takes. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(10);

    @TempDir
    Path directory;

    /** Only one controller can win, and it ran for election before the other started. */
    @Test
    void memberWithLongerLogStartsElectionOnVoteRequest() throws Exception {
        try (TestQuorum quorum = new TestQuorum(directory, 3).startAll()) {
            int ahead = quorum.leaderId();
            List<Integer> others =
                    List.of(1, 2, 3).stream().filter(id -> id != ahead).toList();
            others.forEach(quorum::kill);
            CompletableFuture<?> uncommitted = quorum.get(ahead).node().submit(TestClusters.topics(0, 1, 12));
            quorum.kill(ahead);
            assertThat(uncommitted).isDone();

            quorum.electionsAfter(ELECTION_TIMEOUT);
            ControllerImage other = quorum.configured().get(others.get(0) - 1);
            try (ServerSocket requested = new ServerSocket(other.raftPort(), 1, InetAddress.getByName(other.host()))) {
                quorum.start(ahead);
                requested.accept().close(); // instead of a vote
            }
            quorum.start(other.nodeId());

            assertThat(quorum.leaderId()).isEqualTo(ahead);
        }
    }
}
