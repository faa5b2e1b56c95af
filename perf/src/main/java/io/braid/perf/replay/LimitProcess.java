package io.braid.perf.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.perf.measure.Commands;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/** A {@link LimitServer} in a child process, with its files in the temporary directory. */
final class LimitProcess implements Closeable {
    private final Process process;

    LimitProcess(int partitions) throws IOException {

        process = new ProcessBuilder(
                        Commands.JAVA,
                        "-Xms256m",
                        "-Xmx1g",
                        "-Xmn128m",
                        "-XX:+UseSerialGC",
                        "-XX:+AlwaysPreTouch",
                        // The server spends its time in the kernel, so C2 would cost more than it saves in a short run.
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        LimitServer.class.getName(),
                        System.getProperty("java.io.tmpdir"),
                        Integer.toString(partitions))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    List<Long> pids() {
        return List.of(process.pid());
    }

    /** Waits until the server listens. */
    InetSocketAddress address() throws IOException {
        String port = process.inputReader(UTF_8)
                .lines()
                .filter(line -> line.matches("\\d+"))
                .findFirst()
                .orElseThrow(() -> new IOException("the minimal server did not start"));
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port));
    }

    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        process.onExit().join();
    }
}
