package io.braid.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;

/**
 * A process on a machine. While it is paused, its tasks queue until it resumes. After it is killed, none of its tasks
 * run.
 */
abstract class SimProcess {
    protected final Timeline timeline;
    protected final Trace trace;
    protected final SimClock clock;
    private final int machine;
    private final Deque<Runnable> held = new ArrayDeque<>();
    private boolean alive = true;
    private boolean paused;

    SimProcess(int machine, Timeline timeline, SimClock clock, Trace trace) {
        this.machine = machine;
        this.timeline = timeline;
        this.clock = clock;
        this.trace = trace;
    }

    final int machine() {
        return machine;
    }

    final boolean alive() {
        return alive;
    }

    /** Alive and not paused. */
    final boolean running() {
        return alive && !paused;
    }

    /** Runs the task now, queues it if the process is paused, or drops it if the process is dead. */
    final void run(Runnable task) {
        if (!alive) {
            return;
        }
        if (paused) {
            held.add(task);
        } else {
            task.run();
        }
    }

    /** Runs the task after a delay on this process's clock. */
    final void after(long ms, Runnable task) {
        timeline.afterUnless(clock.toTrueUs(ms), () -> !alive, () -> run(task));
    }

    /** Like {@link #after}, but skips the task if {@code over} is true by then. */
    final void afterUnless(long ms, BooleanSupplier over, Runnable task) {
        timeline.afterUnless(clock.toTrueUs(ms), () -> !alive || over.getAsBoolean(), () -> run(task));
    }

    final void pause() {
        paused = true;
    }

    final void resume() {
        paused = false;
        while (!paused && alive && !held.isEmpty()) {
            held.poll().run();
        }
    }

    void kill() {
        alive = false;
        held.clear();
    }
}
