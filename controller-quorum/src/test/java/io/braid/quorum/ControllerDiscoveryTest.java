package io.braid.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.image.ControllerImage;
import io.braid.log.disk.CheckedProperties;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.ControllerDiscovery.Seed;
import io.braid.quorum.message.QuorumInfo;
import io.braid.quorum.message.QuorumStatusResponse;
import io.braid.quorum.message.VendorResponse.Leader;
import io.braid.quorum.raft.QuorumConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ControllerDiscoveryTest {
    private static final Optional<QuorumStatusResponse> SILENT = Optional.empty();

    @TempDir
    Path directory;

    /** Controller 1 on host a, with the given ids configured for the hosts a, b and c. */
    private ControllerDiscovery discovery(int... ids) {
        return new ControllerDiscovery(
                NodeRuntime.SYSTEM,
                QuorumConfig.single(1, "127.0.0.1", 9094, directory),
                IntStream.range(0, ids.length)
                        .mapToObj(i -> new Seed(ids[i], "abc".substring(i, i + 1), 9093, 9094))
                        .toList());
    }

    /** A response whose voters have these Raft ports, by node id. */
    private static Optional<QuorumStatusResponse> from(
            int id, Map<Integer, Integer> ports, ControllerImage... recorded) {
        List<QuorumInfo.VoterInfo> voters = ports.entrySet().stream()
                .map(port -> new QuorumInfo.VoterInfo(port.getKey(), 0, "", port.getValue(), -1, -1))
                .toList();
        return Optional.of(new QuorumStatusResponse(
                new QuorumStatusResponse.Member(id, true, "", 0),
                Leader.UNKNOWN,
                new QuorumInfo(-1, 0, -1, voters, List.of()),
                List.of(recorded)));
    }

    private static String show(Optional<List<ControllerImage>> found) {
        return found.stream()
                .flatMap(List::stream)
                .map(one -> one.nodeId() + "@" + one.host() + ":" + one.raftPort())
                .collect(Collectors.joining(" "));
    }

    @Test
    void silentControllerIsAssumedOnlyLaterAndOnlyIfItsIdIsKnown() {
        var responses = List.of(from(1, Map.of(1, 9094)), from(2, Map.of(2, 9594)), SILENT);

        assertThat(discovery(1, 2, 3).decide(responses, false)).isEmpty();
        assertThat(show(discovery(1, 2, 3).decide(responses, true))).isEqualTo("1@a:9094 2@b:9594 3@c:9094");
        assertThat(discovery(-1, -1, -1).decide(responses, true)).isEmpty();
    }

    @Test
    void lateControllerAdoptsThePortThatTheOthersAssumed() {
        var responses = List.of(from(1, Map.of(1, 9094)), from(2, Map.of(1, 9594, 2, 9594, 3, 9594)), SILENT);

        assertThat(show(discovery(1, 2, 3).decide(responses, false))).isEqualTo("1@a:9594 2@b:9594 3@c:9594");
    }

    @Test
    void existingClusterNeedsOneResponse() {
        var responses = List.of(
                SILENT,
                from(
                        2,
                        Map.of(),
                        QuorumController.named(1, "a", 9093, 7001),
                        QuorumController.named(2, "b", 9093, 7002)));

        assertThat(show(discovery(-1, -1).decide(responses, false))).isEqualTo("1@a:7001 2@b:7002");
    }

    @Test
    void unlistedControllerNeverFormsACluster() {
        assertThat(discovery(-1).decide(List.of(from(2, Map.of(2, 9094))), true))
                .isEmpty();
    }

    @Test
    void restartUsesTheStoredListWithoutQueries() throws Exception {
        CheckedProperties.write(
                directory.resolve("discovered-controllers"),
                Map.of("version", "1", "controllers", "1/a/9093/9594,2/b/9093/9094"));

        for (ControllerDiscovery discovery : List.of(discovery(-1, -1), discovery(1, 2))) {
            assertThat(show(Optional.of(discovery.await(false, Duration.ZERO, seed -> {
                        throw new AssertionError("queried " + seed);
                    }))))
                    .isEqualTo("1@a:9594 2@b:9094");
        }
    }
}
