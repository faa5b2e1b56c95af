package io.braid.simulation.run;

import io.braid.simulation.Outcome;
import io.braid.simulation.Violation;
import io.braid.simulation.agent.Agent;
import io.braid.simulation.hooks.Hooks;
import io.braid.simulation.net.SimTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Runs plans one at a time in a child JVM with the agent. Used by one thread. */
public final class Simulator implements AutoCloseable {

    private static final List<String> OPTIONS = List.of(
            "-ea:io.braid...",
            "-Xms1g",
            "-Xmx2g",
            "-Xmn256m",
            "-XX:ReservedCodeCacheSize=400m",
            "-XX:+UseSerialGC",
            // Hundreds of threads take short turns, so small pages for the heap and the code cause many TLB misses.
            "-XX:+IgnoreUnrecognizedVMOptions", // Only Linux has the next option.
            "-XX:+UseTransparentHugePages",
            "-XX:-UsePerfData",
            "-XX:-UseDynamicNumberOfCompilerThreads",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:-OmitStackTraceInFastThrow",
            // The standard output carries the responses.
            "-Xlog:disable",
            "-XX:-PrintWarnings",
            "-XX:+DisplayVMOutputToStderr",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            // Equal identity hash codes give hash tables the same order in every JVM.
            "-XX:+UnlockExperimentalVMOptions",
            "-XX:hashCode=2",
            "-XX:ActiveProcessorCount=2",
            "--enable-native-access=ALL-UNNAMED",
            "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED",
            "-XX:MaxDirectMemorySize=2g",
            "-Djava.nio.channels.spi.SelectorProvider=" + SimTransport.class.getName(),
            "-Djdk.net.hosts.file=/dev/null",
            "-Dio.netty.processId=1",
            "-Dio.netty.machineId=00:00:00:00:00:01",
            "-Dio.netty.leakDetection.level=disabled",
            "-Dio.netty.jfr.enabled=false",
            "-Dio.netty.allocator.type=pooled",
            "-Dio.netty.allocator.smallCacheSize=0",
            "-Dio.netty.allocator.normalCacheSize=0",
            "-Dio.netty.recycler.maxCapacityPerThread=0");

    /** Keeps the memory of codecs and of ended threads for reuse, which avoids most page faults. */
    private static final String GLIBC_TUNABLES = "glibc.malloc.arena_max=1:glibc.malloc.hugetlb=1"
            + ":glibc.malloc.mmap_threshold=16777216:glibc.malloc.trim_threshold=268435456"
            + ":glibc.pthread.stack_cache_size=536870912";

    private final List<String> compiler;
    private final List<String> launcher = Pinning.nextCore();
    private Process worker;
    private ObjectOutputStream requests;
    private ObjectInputStream responses;
    private Duration endedWorkers = Duration.ZERO;

    /** Creates a simulator for few runs, in which the optimizing compiler would cost more CPU time than it saves. */
    public Simulator() {
        this(List.of("-XX:TieredStopAtLevel=1"));
    }

    private Simulator(List<String> compiler) {
        this.compiler = compiler;
    }

    /** Creates a simulator for hundreds of runs. Thousands of methods are equally hot, so its compiler inlines little. */
    public static Simulator optimizing() {
        return new Simulator(List.of("-XX:InlineSmallCode=500", "-XX:MaxInlineLevel=6", "-XX:FreqInlineSize=70"));
    }

    public Outcome run(Plan plan) {
        return run(plan, null);
    }

    /** Runs a plan, and passes its trace to {@code trace} unless that is null. */
    public Outcome run(Plan plan, Consumer<String> trace) {
        try {
            if (worker == null) {
                start();
            }
            requests.writeObject(plan);
            requests.writeBoolean(trace != null);
            requests.flush();
            Object response = responses.readObject();
            for (; response instanceof String line; response = responses.readObject()) {
                trace.accept(line);
            }
            boolean reusable = (Boolean) responses.readObject();
            if (!reusable) {
                close();
            }
            return (Outcome) response;
        } catch (IOException | ClassNotFoundException e) {
            close();
            return new Outcome(
                    plan.seed(),
                    new Violation("the simulation's JVM survives", e.toString()),
                    0,
                    0,
                    0,
                    plan.replay(),
                    Map.of(),
                    Map.of());
        }
    }

    /** Returns the CPU time of all JVMs so far, including their startup. */
    public Duration cpuTime() {
        return Optional.ofNullable(worker)
                .flatMap(process -> process.info().totalCpuDuration())
                .orElse(Duration.ZERO)
                .plus(endedWorkers);
    }

    /** Returns whether the next run reuses the JVM of the last one. */
    boolean isWarm() {
        return worker != null;
    }

    private void start() throws IOException {
        List<String> command = new ArrayList<>(launcher);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(OPTIONS);
        command.addAll(compiler);
        // Other agents, such as JaCoCo, must see the classes first.
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.matches("-(javaagent:|agentpath:|XX:TieredStopAtLevel|Dbraid\\.simulation).*"))
                .forEach(command::add);
        Path agent = writeAgent();
        command.addAll(List.of(
                "-Xbootclasspath/a:" + agent,
                "-javaagent:" + agent,
                "-cp",
                System.getProperty("java.class.path"),
                Worker.class.getName()));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().putIfAbsent("GLIBC_TUNABLES", GLIBC_TUNABLES);
        worker = builder.start();
        requests = new ObjectOutputStream(worker.getOutputStream());
        responses = new ObjectInputStream(worker.getInputStream());
    }

    /** Writes a jar that names the agent and contains the one class that the JDK must see. */
    private static Path writeAgent() throws IOException {
        Path jar = Files.createTempFile("braid-simulation", ".jar");
        jar.toFile().deleteOnExit();
        Manifest manifest = new Manifest();
        Map.of("Manifest-Version", "1.0", "Premain-Class", Agent.class.getName(), "Can-Retransform-Classes", "true")
                .forEach(manifest.getMainAttributes()::putValue);
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream hooks = Hooks.class.getResourceAsStream("Hooks.class")) {
            out.putNextEntry(new JarEntry(Hooks.class.getName().replace('.', '/') + ".class"));
            hooks.transferTo(out);
        }
        return jar;
    }

    @Override
    public void close() {
        if (worker != null) {
            endedWorkers = cpuTime();
            worker.toHandle().destroy();
            worker.onExit()
                    .completeOnTimeout(worker, 30, TimeUnit.SECONDS)
                    .join()
                    .destroyForcibly();
            worker = null;
        }
    }
}
