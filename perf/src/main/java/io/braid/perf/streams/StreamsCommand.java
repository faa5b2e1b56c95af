package io.braid.perf.streams;

import com.sun.management.UnixOperatingSystemMXBean;
import io.braid.perf.measure.Benchmark;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Results;
import io.braid.perf.measure.Sample;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.NodeSetup;
import io.braid.perf.nodes.Ports;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code braid perf streams}: measures the stream listener in cases that alternate within one run. */
@Command(
        name = "streams",
        description = {
            "Measure live readers and appends over HTTP, on nodes that this command starts.",
            "Prints a JSON line per case and round, and one with the ratio of the medians. Exits with 1 if a reader"
                    + " misses a record or receives one twice."
        })
public final class StreamsCommand extends Benchmark {
    private static final int FEW_READERS = 100;
    private static final int SPARE_FILES = 1000;
    private static final OptionalInt NO_VICTIM = OptionalInt.empty();

    @Parameters(
            arity = "1..*",
            paramLabel = "SCENARIO",
            description = {
                "topics, keys: 15,000 readers of different topics or keys, against 100 readers.",
                "fan-out: one stream to 1,000 readers, against --peer.",
                "appends: 1,000 writers to random streams, against --peer.",
                "creations: 100 writers of new topics with a first record, against --release.",
                "failover: 5,000 readers on three nodes; each round kills the next node."
            })
    private List<String> scenarios;

    @Option(
            names = "--peer",
            paramLabel = "FILE",
            description = "The server from `cargo install durable-streams`. It uses fsync only with --set flush=group.")
    private Optional<Path> peer = Optional.empty();

    @Option(
            names = "--release",
            paramLabel = "FILE",
            description = "The launcher of an earlier release; perf/regression.sh --fetch prints one.")
    private Optional<Path> release = Optional.empty();

    @Option(
            names = "--build",
            paramLabel = "NAME=FILE",
            description = "The launcher of another build, for fan-out, appends and creations; repeatable.")
    private Map<String, Path> builds = new LinkedHashMap<>();

    @Option(names = "--connections", paramLabel = "N", description = "Readers or writers (default: by scenario).")
    private Optional<Integer> connections = Optional.empty();

    @Option(
            names = "--streams",
            paramLabel = "N",
            description =
                    "Streams for appends. The peer keeps a file open for each, so it gets fewer if ulimit -n requires that.")
    private int streams = 100_000;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Total appends per second for readers (default: 2000; 20 for fan-out; 1000 for failover).")
    private Optional<Integer> rate = Optional.empty();

    @Option(
            names = "--per-connection",
            paramLabel = "N",
            description = "Readers per connection for topics and keys. More than one uses HTTP/2.")
    private int perConnection = 1;

    @Option(names = "--size", paramLabel = "BYTES", description = "Value size.")
    private int size = 256;

    @Option(names = "--rounds", paramLabel = "N", description = "Measurements per case.")
    private int rounds = 3;

    @Option(names = "--seconds", description = "Time per measurement; doubled for failover.")
    private int seconds = 5;

    @Range(min = 0)
    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "Warm-up time per case.")
    private int warmUpSeconds = 15;

    @Option(names = "--heap", paramLabel = "SIZE", description = "Maximum heap size per node.")
    private String heap = "1g";

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Configuration of every node; repeatable.")
    private Map<String, String> settings = new LinkedHashMap<>();

    private EventLoop loop;
    private String scenario;

    private interface Measurement {
        void run(ResultLine line, int seconds) throws IOException, InterruptedException;
    }

    private record Case(String name, Measurement measurement) {}

    @Override
    protected void run() throws Exception {
        Map<String, Driver.Task> known = new TreeMap<>(Map.of(
                "topics", () -> readers(StreamApi.DURABLE),
                "keys", () -> readers(StreamApi.KEYS),
                "fan-out", this::fanOut,
                "appends", this::appends,
                "creations", this::creations,
                "failover", this::failover));
        scenarios.forEach(name ->
                require(known.containsKey(name), "unknown scenario " + name + "; use one of " + known.keySet()));
        require(
                perConnection == 1 || List.of("topics", "keys").containsAll(scenarios),
                "--per-connection must be at least 1, and applies only to topics and keys");
        require(
                builds.isEmpty() || List.of("fan-out", "appends", "creations").containsAll(scenarios),
                "--build applies only to fan-out, appends and creations");
        loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()).next();
        defer(() -> loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly());
        for (String name : scenarios) {
            scenario = name;
            scoped(known.get(name));
        }
    }

    private void readers(StreamApi api) throws Exception {
        int count = connections.orElse(15_000);
        int perSecond = rate.orElse(2000);
        StreamLoad load = new StreamLoad(loop, braid(1), api, size, perConnection).withStreams(count);
        Measurement few = (line, time) -> load.deliver(line, time, Math.min(count, FEW_READERS), perSecond, NO_VICTIM);
        Measurement many = (line, time) -> load.deliver(line, time, count, perSecond, NO_VICTIM);
        few.run(line("few"), 1); // so that loaded classes are part of the baseline
        ResultLine idle = line("idle");
        load.idle(idle, count);
        print(idle);
        compare("p99Ms", List.of(new Case("many", many), new Case("few", few)));
    }

    private void fanOut() throws Exception {
        List<Case> cases = new ArrayList<>();
        for (StreamServer server : braidAndPeer()) {
            StreamLoad load = load(server, StreamApi.DURABLE).withStreams(1);
            // At this scenario's rate, the JIT compiler would need minutes to reach the code for appends.
            load.deliver(line(server.name()), warmUpSeconds / 2, 1, 2000, NO_VICTIM);
            cases.add(new Case(
                    server.name(),
                    (line, time) -> load.deliver(line, time, connections.orElse(1000), rate.orElse(20), NO_VICTIM)));
        }
        compare("p50Ms", cases);
    }

    private void appends() throws Exception {
        int count = connections.orElse(1000);
        long files =
                ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getMaxFileDescriptorCount();
        List<Case> cases = new ArrayList<>();
        for (StreamServer server : braidAndPeer()) {
            int used = server.listener() == Ports.STREAM
                    ? streams
                    : (int) Math.min(streams, Math.max(1, files - count - SPARE_FILES));
            log("creating " + used + " streams on " + server.name());
            StreamLoad load = load(server, StreamApi.DURABLE).withStreams(used);
            cases.add(new Case(server.name(), (line, time) -> load.append(line, time, count)));
        }
        compare("recordsPerS", cases);
    }

    private void creations() throws Exception {
        StreamServer braid = braid(1);
        StreamLoad durable = load(braid, StreamApi.DURABLE).withStreams(1);
        List<Case> cases = new ArrayList<>(List.of(
                new Case("durable", (line, time) -> durable.create(line, time, creators())),
                // Every creation includes an append, so this case is an upper bound.
                new Case("existing", (line, time) -> durable.append(line, time, creators())),
                creating("records", braid, StreamApi.RECORDS)));
        for (StreamServer build : otherBuilds()) {
            cases.add(creating(build.name(), build, StreamApi.DURABLE));
        }
        if (release.isPresent()) {
            StreamServer old = started(StreamServer.braid("release", setup(release.get(), 1), Ports.ADMIN));
            cases.add(creating("release", old, StreamApi.RECORDS));
        }
        compare("recordsPerS", cases);
    }

    private Case creating(String name, StreamServer server, StreamApi api) {
        StreamLoad load = load(server, api);
        return new Case(name, (line, time) -> load.create(line, time, creators()));
    }

    private int creators() {
        return connections.orElse(100);
    }

    private void failover() throws IOException, InterruptedException {
        int count = connections.orElse(5000);
        StreamServer server = braid(3);
        StreamLoad load = load(server, StreamApi.DURABLE).withStreams(count);
        for (int round = 1; round <= rounds; round++) {
            server.cluster().start();
            // A restarted node also needs the warm-up to rejoin the in-sync replicas.
            measure(
                    new Case("healthy", (line, time) -> load.deliver(line, time, count, rate.orElse(1000), NO_VICTIM)),
                    0);
            OptionalInt victim = OptionalInt.of((round - 1) % 3 + 1);
            measure(
                    new Case("killed", (line, time) -> load.deliver(line, 2 * time, count, rate.orElse(1000), victim)),
                    round);
        }
    }

    /** Alternates the cases, and prints the median of each relative to that of the last case. */
    private void compare(String metric, List<Case> cases) throws Exception {
        List<ResultLine> lines = Results.alternate(cases, rounds, this::measure);
        Function<Case, Sample> samples =
                one -> Sample.of(Results.where(lines, "case", one.name()), line -> line.number(metric));
        Case last = cases.get(cases.size() - 1);
        Sample baseline = samples.apply(last);
        for (Case one : cases.subList(0, cases.size() - 1)) {
            Sample sample = samples.apply(one);
            log(scenario + " " + metric + ": " + one.name() + " " + sample.text() + ", " + last.name() + " "
                    + baseline.text());
            print(line(one.name())
                    .put("baseline", last.name())
                    .put("metric", metric)
                    .put("ratio", sample.median() / baseline.median()));
        }
    }

    /** Runs a case once. Round 0 is the warm-up, which is printed only if it fails. */
    private ResultLine measure(Case one, int round) throws IOException, InterruptedException {
        ResultLine line = line(one.name()).put("round", round);
        one.measurement().run(line, round == 0 ? warmUpSeconds : seconds);
        boolean failed = !check(!line.string("good").equals("false"));
        if (round > 0 || failed) {
            print(line);
        }
        return line;
    }

    private ResultLine line(String name) {
        return new ResultLine(spec.name())
                .put("scenario", scenario)
                .put("case", name)
                .put("size", size)
                .put("perConnection", perConnection)
                .put("heap", heap)
                .putAll(settings);
    }

    private StreamLoad load(StreamServer server, StreamApi api) {
        return new StreamLoad(loop, server, api, size, 1);
    }

    private List<StreamServer> braidAndPeer() throws IOException, InterruptedException {
        List<StreamServer> all = new ArrayList<>(List.of(braid(1)));
        all.addAll(otherBuilds());
        if (peer.isPresent()) {
            boolean fsync = settings.getOrDefault("flush", "").equals("group");
            all.add(started(StreamServer.peer(peer.get(), newDirectory(), fsync)));
        }
        return all;
    }

    private List<StreamServer> otherBuilds() throws IOException, InterruptedException {
        List<StreamServer> others = new ArrayList<>();
        for (Map.Entry<String, Path> build : builds.entrySet()) {
            others.add(started(StreamServer.braid(build.getKey(), setup(build.getValue(), 1), Ports.STREAM)));
        }
        return others;
    }

    private StreamServer braid(int nodes) throws IOException, InterruptedException {
        return started(StreamServer.braid("braid", setup(BraidNodes.command(), nodes), Ports.STREAM));
    }

    private NodeSetup setup(Path launcher, int nodes) throws IOException {
        Map<String, String> all = new HashMap<>(settings);
        all.putIfAbsent("default.replication.factor", Integer.toString(nodes));
        return new NodeSetup(launcher, newDirectory(), nodes, heap, all);
    }

    private StreamServer started(StreamServer server) throws IOException {
        defer(server.cluster()::close);
        server.cluster().start();
        log(scenario + ": " + server.name() + " runs as " + server.cluster().pids());
        return server;
    }
}
