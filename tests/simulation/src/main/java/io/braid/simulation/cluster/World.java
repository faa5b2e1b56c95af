package io.braid.simulation.cluster;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.SimClock;
import io.braid.simulation.Tally;
import io.braid.simulation.Timeline;
import io.braid.simulation.Trace;
import io.braid.simulation.Violation;
import io.braid.simulation.kernel.Kernel;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.net.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Everything that the clusters and clients of one run share. Only one thread runs at a time, so nothing needs a lock. */
public final class World {
    private static final long POLL_MS = 100;
    /** A classic consumer awaits JoinGroup for its max.poll.interval.ms, even if the coordinator has lost power. */
    public static final int JOIN_TIMEOUT_MS = 60_000;

    /** The longest wait without a fault. It exceeds {@link #JOIN_TIMEOUT_MS} and the following rebalance. */
    private static final long QUIET_TIMEOUT_MS = 90_000;

    /** The longest wait within a fault, such as for a node to stop. */
    private static final long TIMEOUT_MS = 240_000;

    public final Timeline timeline = new Timeline();
    public final Tally tally = new Tally();
    public final Kernel kernel;
    public final Network network;

    /** Runs on the thread that finds a loss. */
    public Runnable onDataLost = () -> {};

    private final Trace trace;
    private final long seed;
    private final Set<String> features;
    private final List<SimProcess> clients = new ArrayList<>();
    private final List<Writer> writers = new ArrayList<>();

    private boolean writing = true;
    private boolean dataLost;
    private long faults;
    private int activeFaults;
    private long lastFaultMs;

    private record Writer(String name, BooleanSupplier finished) {}

    /** @param lines receives the trace; may be null */
    public World(long seed, Set<String> features, Consumer<String> lines) {
        this.seed = seed;
        this.features = features;
        trace = new Trace(timeline, lines);
        kernel = new Kernel(timeline, random("kernel"), trace);
        network = new Network(timeline, random("network"));
    }

    /** Returns a new generator that depends only on the seed and its purpose, and not on the other features. */
    public SeededRandom random(String purpose) {
        return new SeededRandom(new SeededRandom(seed).nextLong() + purpose.hashCode());
    }

    /** Returns whether the run includes a feature, by its name on the command line. */
    public boolean has(String feature) {
        return features.contains(feature);
    }

    public Set<String> features() {
        return features;
    }

    public boolean isWriting() {
        return writing;
    }

    /** Makes {@link #isWriting} false, and waits for all writers. */
    public void stopWriting() throws Exception {
        writing = false;
        awaitNone(() -> writers.stream()
                .filter(writer -> !writer.finished.getAsBoolean())
                .map(writer -> writer.name + " to finish")
                .toList());
    }

    /** Registers a writer that {@link #stopWriting} waits for. */
    public void addWriter(String name, BooleanSupplier finished) {
        writers.add(new Writer(name, finished));
    }

    /** Returns the true time since the start, which no machine's clock shows. */
    public long nowMs() {
        return timeline.nowUs() / 1000;
    }

    /** Counts a fault that ends at once. */
    public void onFault(String name) {
        tally.count(Tally.FAULTS + name);
        faults++;
        lastFaultMs = nowMs();
    }

    /** Returns the number of faults that have struck. */
    public long faults() {
        return faults;
    }

    /** Counts a fault, and runs it until its repair. */
    public void duringFault(String name, SimProcess.Task fault) throws Exception {
        onFault(name);
        activeFaults++;
        fault.run();
        activeFaults--;
        lastFaultMs = nowMs();
    }

    /** Forgets the running faults, whose threads were killed. */
    public void abandonFaults() {
        network.repair();
        activeFaults = 0;
        lastFaultMs = nowMs();
    }

    /** Returns the time that has passed since {@code startMs} and since the end of the last fault. */
    public long quietMsSince(long startMs) {
        return activeFaults > 0 ? 0 : nowMs() - Math.max(startMs, lastFaultMs);
    }

    /** Adds a line to the trace. */
    public void log(String event) {
        if (trace.on() && SimProcess.isCallerAlive()) {
            trace.log("%s: %s", SimProcess.current().name(), event);
        }
    }

    /** Reports that faults have destroyed every copy of an entry that clients rely on. */
    public void onDataLost() {
        dataLost = true;
        onDataLost.run();
    }

    public boolean isDataLost() {
        return dataLost;
    }

    /** Ends the run, unless lost data can explain the violation. */
    void fail(Violation violation) {
        if (!dataLost) {
            kernel.fail(violation);
        }
    }

    /**
     * Ends the run unless an invariant holds, or lost data can explain that it does not. Unlike a thrown {@link Violation}, this also
     * works in callbacks and probes.
     */
    public void check(boolean holds, String invariant, Supplier<String> detail) {
        checkAlways(holds || dataLost, invariant, detail);
    }

    /** Like {@link #check}, for an invariant that also holds after {@link #onDataLost}. */
    public void checkAlways(boolean holds, String invariant, Supplier<String> detail) {
        if (!holds && SimProcess.isCallerAlive()) {
            kernel.fail(new Violation(invariant, detail.get()));
        }
    }

    /** Creates a process without threads on a new host. */
    public SimProcess newProcess(String name) {
        SimProcess process = kernel.newProcess(name, new SimClock(timeline, 0, 1));
        network.newHost().attach(process);
        return process;
    }

    /** Starts a client process, which dies when its task returns. A client object must stay in the process that created it. */
    public SimProcess spawn(String name, SimProcess.Task task) {
        SimProcess process = newProcess(name);
        clients.add(process);
        process.start(name, () -> {
            task.run();
            process.kill();
        });
        return process;
    }

    /** Like {@link #spawn}, for a writer whose task must return once {@link #isWriting} is false. */
    public SimProcess spawnWriter(String name, SimProcess.Task task) {
        SimProcess process = spawn(name, task);
        addWriter(name, () -> !process.isAlive());
        return process;
    }

    /** Runs a client process, and waits for its end. */
    public void run(String name, String description, SimProcess.Task task) throws Exception {
        SimProcess process = spawn(name, task);
        await(description, () -> !process.isAlive());
    }

    public void killClients() {
        List.copyOf(clients).forEach(SimProcess::kill);
    }

    /** Waits until {@code missing} describes nothing, and reports a liveness violation if that takes too long. */
    public void awaitNone(Callable<List<String>> missing) throws Exception {
        awaitNone("liveness", QUIET_TIMEOUT_MS, missing);
    }

    /** Like {@link #awaitNone(Callable)}, for an invariant that limits the wait after the last fault. */
    public void awaitNone(String invariant, long limitMs, Callable<List<String>> missing) throws Exception {
        long startMs = nowMs();
        for (List<String> left = missing.call(); !left.isEmpty(); left = missing.call()) {
            if (quietMsSince(startMs) > limitMs || nowMs() - startMs > TIMEOUT_MS) {
                throw new Violation(
                        invariant,
                        "after " + (nowMs() - startMs) / 1000 + " s, still waiting for "
                                + String.join("; ", left.subList(0, Math.min(5, left.size()))));
            }
            Thread.sleep(POLL_MS);
        }
    }

    public void await(String description, Callable<Boolean> condition) throws Exception {
        awaitNone(() -> condition.call() ? List.of() : List.of(description));
    }

    /** Waits for a request, and returns false if it failed. It may still take effect in that case. */
    public boolean succeeds(String description, Future<?> request) throws InterruptedException {
        try {
            request.get();
            log(description + " succeeded");
            return true;
        } catch (ExecutionException e) {
            log(description + " failed: " + e.getCause());
            return false;
        }
    }
}
