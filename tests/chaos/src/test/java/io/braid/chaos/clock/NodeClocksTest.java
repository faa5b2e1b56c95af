package io.braid.chaos.clock;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeClocksTest {
    private static final long DAY_MS = 86_400_000;

    /** Prints the time, read in three ways, for each byte on its standard input. */
    public static final class Probe {
        private Probe() {}

        public static void main(String[] arguments) throws IOException {
            LongSupplier reference = System::currentTimeMillis;
            while (System.in.read() >= 0) {
                System.out.println(System.currentTimeMillis() + " " + reference.getAsLong() + " "
                        + Instant.now().toEpochMilli());
            }
        }
    }

    @Test
    void runningProcessFollowsOnlyItsOwnClock(@TempDir Path directory) throws Exception {
        NodeClocks clocks = new NodeClocks(directory, 2);
        Path classes = Path.of(
                Probe.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process node = new ProcessBuilder(java, clocks.jvmOption(2), "-cp", classes.toString(), Probe.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader times = node.inputReader(UTF_8)) {
            clocks.set(1, DAY_MS);
            assertOffset(node, times, 0);
            clocks.set(2, -DAY_MS);
            assertOffset(node, times, -DAY_MS);
            clocks.synchronize();
            assertOffset(node, times, NodeClocks.MAX_AHEAD_MS);
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    @Test
    void reportsAPathThatTheLauncherWouldSplit() {
        assertThat(NodeClocks.obstacle(Path.of("/tmp/braid-chaos-1"))).isEmpty();
        assertThat(NodeClocks.obstacle(Path.of("/tmp/my runs")))
                .get()
                .asString()
                .contains("--data");
    }

    private static void assertOffset(Process node, BufferedReader times, long offsetMs) throws IOException {
        long beforeMs = System.currentTimeMillis();
        node.getOutputStream().write('?');
        node.getOutputStream().flush();
        String line = times.readLine();
        long afterMs = System.currentTimeMillis();

        assertThat(Arrays.stream(line.split(" ", -1)).map(Long::valueOf))
                .hasSize(3)
                .allSatisfy(timeMs -> assertThat(timeMs - offsetMs).isBetween(beforeMs, afterMs));
    }
}
