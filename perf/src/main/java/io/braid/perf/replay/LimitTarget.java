package io.braid.perf.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.perf.measure.ResultLine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;

/** A {@link LimitServer} in a child process, with its files in the temporary directory. */
final class LimitTarget implements Target {
    private final int partitions;
    private final Process process;

    LimitTarget(int partitions) throws IOException {
        this.partitions = partitions;
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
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

    @Override
    public String topic() {
        return "perf-replay";
    }

    @Override
    public ResultLine line(String workload) {
        return new ResultLine(workload).put("broker", "limit");
    }

    @Override
    public List<Long> pids() {
        return List.of(process.pid());
    }

    @Override
    public List<InetSocketAddress> create() throws IOException {
        String port = process.inputReader(UTF_8)
                .lines()
                .filter(line -> line.matches("\\d+"))
                .findFirst()
                .orElseThrow(() -> new IOException("the minimal server did not start"));
        return Collections.nCopies(
                partitions, new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port)));
    }

    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        process.onExit().join();
    }
}
