package io.braid.simulation.kernel;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.SimClock;
import io.braid.simulation.Timeline;
import io.braid.simulation.Trace;
import io.braid.simulation.Violation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The scheduler of one run. Only one thread runs at a time, so the simulation needs no locks. A thread that waits runs the
 * timeline's events until one of them selects its successor. Computation takes no simulated time, but every wakeup is late.
 */
public final class Kernel {
    private static final long STUCK_S = 120;
    private static final boolean TRACE_WAITS = Boolean.getBoolean("braid.simulation.waits");

    private final Trace trace;
    final Timeline timeline;
    final SeededRandom random;
    final Monitors monitors = new Monitors();
    private final List<SimProcess> processes = new ArrayList<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile SimThread selected;
    private Violation violation;
    private boolean ending;
    private long fingerprint;
    int threads;

    public Kernel(Timeline timeline, SeededRandom random, Trace trace) {
        this.trace = trace;
        this.timeline = timeline;
        this.random = random;
    }

    /** Creates a process without threads. */
    public SimProcess newProcess(String name, SimClock clock) {
        SimProcess process = new SimProcess(this, name, clock);
        processes.add(process);
        if (ending) {
            process.kill();
        }
        return process;
    }

    /**
     * Runs until {@code main} returns or an invariant is violated, and then kills all processes.
     *
     * @return the first violation, or null
     */
    public Violation run(SimProcess first, SimProcess.Task main) throws InterruptedException {
        Thread.setDefaultUncaughtExceptionHandler((thread, cause) -> {
            if (SimProcess.isCallerAlive()) {
                fail(cause);
            }
        });
        first.start("main", () -> {
            main.run();
            end();
        });
        dispatch();
        for (long steps = -1; !ended.await(STUCK_S, TimeUnit.SECONDS); steps = timeline.steps()) {
            if (steps == timeline.steps()) {
                Violation stuck =
                        new Violation("every thread yields", "a thread spins, or waits outside the simulation");
                stuck.setStackTrace(selected.stack());
                return stuck;
            }
        }
        return violation;
    }

    /** Returns false if threads are stuck, so that this JVM cannot run another seed. */
    public boolean hasEnded() {
        return ended.getCount() == 0;
    }

    /** Returns the hash of everything that happened before the end. */
    public long fingerprint() {
        return fingerprint;
    }

    /** Ends the run with a violation, even if the caller's code swallows exceptions. */
    public void fail(Throwable cause) {
        if (!ending) {
            violation = Violation.of(cause);
            end();
        }
    }

    private void end() {
        if (!ending) {
            ending = true;
            fingerprint = timeline.fingerprint();
            List.copyOf(processes).forEach(SimProcess::kill);
        }
    }

    /** Shows where two runs of a seed diverge, or where a thread hangs. */
    void traceWait(SimThread thread, long ns) {
        if (TRACE_WAITS) {
            trace.log(
                    "%s: %s waits %d ns, fingerprint %016x, at %s",
                    thread.process.name(),
                    Thread.currentThread().getName(),
                    ns,
                    timeline.fingerprint(),
                    Arrays.stream(thread.stack())
                            .filter(frame ->
                                    !frame.getClassName().matches("java.*|io.braid.simulation.(kernel|hooks|net).*"))
                            .limit(3)
                            .toList());
        }
    }

    void onKilled(SimProcess process) {
        processes.remove(process);
    }

    void select(SimThread thread) {
        selected = thread;
    }

    /** Runs events until a thread is due, and resumes it. The caller must touch no shared state afterward. */
    void dispatch() {
        selected = null;
        while (selected == null && threads > 0) {
            try {
                if (!timeline.step()) {
                    throw new Violation("liveness", "all threads wait forever");
                }
            } catch (RuntimeException e) {
                fail(e);
            }
        }
        if (selected == null) {
            ended.countDown();
        } else {
            selected.resume();
        }
    }
}
