package io.braid.perf.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses a shell script in place of a node. */
@Timeout(30)
class NodeProcessTest {
    private static final Duration SOON = Duration.ofSeconds(10);

    @TempDir
    Path directory;

    private NodeProcess node(String script) {
        return new NodeProcess(
                List.of("sh", "-c", script), Map.of("WORD", "ready"), directory.resolve("out"), "I am ready");
    }

    @Test
    void readinessIgnoresTheOutputOfEarlierLaunches() throws Exception {
        NodeProcess node = node("[ -e \"$0\" ] || echo I am $WORD; exec sleep 60");
        try {
            node.launch(List.of());
            assertThat(node.awaitReady(SOON)).isTrue();
            assertThat(node.runs()).isTrue();

            node.kill();
            assertThat(node.runs()).isFalse();
            assertThat(node.takeUnexpectedExits()).isEmpty();

            Path silent = Files.createFile(directory.resolve("silent"));
            node.launch(List.of(silent.toString()));
            assertThat(node.awaitReady(Duration.ofMillis(200))).isFalse();
        } finally {
            node.kill();
        }
    }

    @Test
    void unexpectedExitIsReportedOnce() throws Exception {
        NodeProcess node = node("exit 3");
        node.launch(List.of());

        assertThat(node.awaitReady(SOON)).isFalse();
        assertThat(node.takeUnexpectedExits()).containsExactly(3);
        assertThat(node.takeUnexpectedExits()).isEmpty();
        assertThat(node.exitStatus()).isEqualTo(3);
    }

    @Test
    void laterRestartsAndSignalsDoNotHideUnexpectedExits() throws Exception {
        NodeProcess node = node("exit $0");

        crash(node, 3);
        crash(node, 4);
        node.kill();
        crash(node, 5);
        node.terminate(SOON);

        assertThat(node.takeUnexpectedExits()).containsExactly(3, 4, 5);
    }

    private static void crash(NodeProcess node, int status) throws Exception {
        node.launch(List.of(Integer.toString(status)));
        assertThat(node.awaitReady(SOON)).isFalse();
    }

    @Test
    void pausedNodeCanBeTerminated() throws Exception {
        NodeProcess node = node("echo I am ready; exec sleep 60");
        node.launch(List.of());
        assertThat(node.awaitReady(SOON)).isTrue();

        node.pause();
        assertThat(node.paused()).isTrue();
        assertThat(node.terminate(SOON)).isTrue();
        assertThat(node.runs()).isFalse();
        assertThat(node.takeUnexpectedExits()).isEmpty();
    }

    @Test
    void nodeThatIgnoresSigtermIsKilled() throws Exception {
        NodeProcess node = node("trap '' TERM; echo I am ready; while true; do sleep 0.1; done");
        node.launch(List.of());
        assertThat(node.awaitReady(SOON)).isTrue();

        assertThat(node.terminate(Duration.ofMillis(300))).isFalse();
        assertThat(node.runs()).isFalse();
    }
}
