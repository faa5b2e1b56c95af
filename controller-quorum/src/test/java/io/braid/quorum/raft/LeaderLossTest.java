package io.braid.quorum.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.quorum.QuietProxy;
import io.braid.quorum.TestClusters;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
@Tag("integration")
class LeaderLossTest {
    /** Far longer than the test may take. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(10);

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "3, a:5:10 b:5:10, b",
        "3, a:5:11 b:5:10, a",
        "3, a:5:10,",
        "3, a:5:11 b:6:10,",
        "4, a:5:10 b:5:10,",
        "5, a:5:10 b:5:12 c:5:11, b"
    })
    void theLongestLogOfAMajorityBecomesTheCandidate(int voters, String termsAndIndexes, String expected) {
        List<Succession.Survivor> survivors = Arrays.stream(termsAndIndexes.split(" ", -1))
                .map(one -> one.split(":", -1))
                .map(one -> new Succession.Survivor(
                        one[0], Long.parseLong(one[1]), TermIndex.valueOf(5, Long.parseLong(one[2]))))
                .toList();
        assertThat(Succession.successor(survivors, voters, 5)).isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void aStalledProcessIsListeningButAProxyForADeadOneIsNot() throws Exception {
        try (ServerSocket stalled = new ServerSocket(0, 4, InetAddress.getLoopbackAddress());
                QuietProxy proxy = new QuietProxy(TestQuorum.freePort())) {
            assertThat(LeaderLoss.isListening(voter(1, stalled.getLocalPort()))).isTrue();
            assertThat(LeaderLoss.isListening(voter(1, TestQuorum.freePort()))).isFalse();
            TestQuorum.await("the proxy counts as listening", () -> !LeaderLoss.isListening(voter(1, proxy.port())));
        }
    }

    @Test
    void aKilledLeaderIsReplacedWithoutAnElectionTimeout() throws Exception {
        assertReplacedAfter("KILL", ELECTION_TIMEOUT);
    }

    @Test
    void aSuspendedLeaderIsReplacedAfterTheMinimumElectionTimeout() throws Exception {
        assertReplacedAfter("STOP", Duration.ofSeconds(2));
    }

    private void assertReplacedAfter(String signal, Duration minTimeout) throws Exception {
        List<String> setup = List.of(
                directory.toString(),
                "" + TestQuorum.freePort(),
                "" + TestQuorum.freePort(),
                "" + TestQuorum.freePort());
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                LeaderLossTest.class.getName()));
        command.addAll(setup);
        // Only the other process has a short maximum timeout, so only it can win an ordinary election after the first.
        try (QuorumNode two = start(2, setup, minTimeout, ELECTION_TIMEOUT.multipliedBy(2));
                QuorumNode three = start(3, setup, minTimeout, ELECTION_TIMEOUT.multipliedBy(2))) {
            Process one = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("1.log").toFile())
                    .start();
            try {
                TestQuorum.await("the other process does not lead", () -> {
                    Stream.of(two, three)
                            .filter(QuorumNode::leads)
                            .forEach(node -> node.handOver(voters(setup).get(0)).join());
                    return Stream.of(two, three)
                            .allMatch(node -> node.leaderId() == 1
                                    && !node.image().clusterId().isEmpty());
                });
                new ProcessBuilder("sh", "-c", "kill -" + signal + " " + one.pid())
                        .start()
                        .waitFor();
                TestQuorum.await("no survivor leads", () -> two.leads() || three.leads());
            } finally {
                one.destroyForcibly().waitFor();
            }
        }
    }

    /** Runs voter 1 until it is killed or the test's process ends. It creates the cluster once it leads. */
    public static void main(String[] setup) throws Exception {
        QuorumNode node = start(1, List.of(setup), Duration.ofSeconds(4), Duration.ofSeconds(8));
        node.ready().get(2, TimeUnit.MINUTES);
        TestClusters.createWithOneBroker(node);
        System.exit(System.in.read());
    }

    private static QuorumNode start(int id, List<String> setup, Duration timeout, Duration maxTimeout)
            throws IOException {
        List<Voter> voters = voters(setup);
        return TestClusters.node(
                new QuorumConfig(
                        voters.get(id - 1),
                        voters,
                        "127.0.0.1",
                        Path.of(setup.get(0), "node-" + id),
                        timeout,
                        maxTimeout,
                        1000),
                TestClusters::unexpected);
    }

    private static List<Voter> voters(List<String> setup) {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(id -> voter(id, Integer.parseInt(setup.get(id))))
                .toList();
    }

    private static Voter voter(int id, int port) {
        return new Voter(id, 0, "127.0.0.1", port);
    }
}
