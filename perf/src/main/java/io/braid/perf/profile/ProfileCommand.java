package io.braid.perf.profile;

import io.braid.perf.measure.Benchmark;
import io.braid.perf.measure.Jcmd;
import io.braid.perf.measure.LiveDirectory;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.nodes.SocketOwners;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf profile}. Exits with 1 if the process cannot be recorded. */
@Command(
        name = "profile",
        description = {
            "Profile a running node: hot methods, stacks by thread, allocation sites, lock contention and GC.",
            "Uses Java Flight Recorder, which costs a few percent of CPU and needs no restart or agent."
                    + " Prints tables to standard error and a JSON line to standard output."
        })
public final class ProfileCommand extends Benchmark {
    @Option(names = "--pid", paramLabel = "PID", description = "Process id of the node, or of any other JVM.")
    private Optional<Long> pid = Optional.empty();

    @Option(
            names = "--node",
            paramLabel = "PORT",
            description = "Find the node by a local port on which it listens (Linux only).")
    private Optional<Integer> port = Optional.empty();

    @Option(names = "--seconds", description = "Recording time.")
    private int seconds = 30;

    @Option(names = "--top", description = "Rows per table.")
    private int top = 15;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Save the recording for JDK Mission Control, replacing the file.")
    private Optional<Path> out = Optional.empty();

    @Override
    protected void run() throws IOException, InterruptedException {
        require(pid.isPresent() != port.isPresent(), "specify either --pid or --node");

        require(
                out.map(file -> Files.isDirectory(file.toAbsolutePath().resolveSibling("")) && !Files.isDirectory(file))
                        .orElse(true),
                "--out must name a file in an existing directory");
        long process = process();
        Jcmd jcmd = Jcmd.of(process);
        Path directory = Files.createTempDirectory("braid-profile-");
        defer(() -> LiveDirectory.remove(directory));
        Path file = directory.resolve("profile.jfr");
        Recording.begin(jcmd, directory);
        long beganNs = System.nanoTime();
        double took;
        try {
            log("recording for " + seconds + " s");
            TimeUnit.SECONDS.sleep(seconds);
        } finally {
            took = (System.nanoTime() - beganNs) / 1e9;
            Recording.end(jcmd, file);
        }
        Profile profile = Recording.read(file);
        if (out.isPresent()) {
            Files.copy(file, out.get(), StandardCopyOption.REPLACE_EXISTING);
        }
        ProfileText.print(profile, took, top, err());
        ResultLine line = new ResultLine("profile").put("pid", process).put("seconds", took);
        print(ProfileText.put(profile, took, top, line));
    }

    private long process() throws IOException {
        if (pid.isPresent()) {
            return pid.get();
        }
        int at = port.orElseThrow();
        return SocketOwners.find(at, SocketOwners.LISTENING, ProcessHandle.allProcesses(), ProcessHandle::pid)
                .map(ProcessHandle::pid)
                .orElseThrow(() -> new IOException("no process of this user is listening on local port " + at));
    }
}
