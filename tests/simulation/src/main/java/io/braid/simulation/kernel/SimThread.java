package io.braid.simulation.kernel;

import io.braid.simulation.hooks.Hooks;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** The scheduling state of a real thread that runs only when the {@link Kernel} selects it. */
public final class SimThread extends Hooks {
    private static final long LONGEST_TIMEOUT_NS = TimeUnit.DAYS.toNanos(30);
    /** After this many clock readings in one turn, the thread is assumed to spin until a deadline. */
    private static final int SPIN_READINGS = 20_000;
    /** The limit outside Braid's threads, because Kafka's consumers spin often. */
    private static final int CLIENT_SPIN_READINGS = 500;

    private static final long SPIN_PAUSE_NS = 10_000_000;

    final SimProcess process;
    /** The monitors that this thread holds, once per entry. */
    final List<Object> held = new ArrayList<>();
    /**
     * One generator per running class initializer. Only a JVM's first run initializes a class, so an initializer must
     * neither see nor affect the run.
     */
    final Deque<RandomGenerator> initializers = new ArrayDeque<>();

    private final Kernel kernel;
    private final int spinReadings;
    private final List<SimThread> joiners = new ArrayList<>();
    private volatile boolean resumed;
    private RandomGenerator random;
    private long turns;
    private int readings;
    private boolean begun;
    private boolean waiting;
    private boolean parked;
    private boolean permit;
    private boolean interruptPending;

    private SimThread(Thread thread, SimProcess process) {
        super(thread);
        this.process = process;
        this.kernel = process.kernel;
        spinReadings = thread.getName().startsWith("braid-") ? SPIN_READINGS : CLIENT_SPIN_READINGS;
    }

    /** Returns the calling thread, or null outside the simulation. */
    public static SimThread current() {
        return (SimThread) caller();
    }

    /** Returns null if the thread has not started, has ended, or is not simulated. */
    static SimThread of(Thread thread) {
        return (SimThread) THREADS.get(idOf(thread));
    }

    static void adopt(Thread thread, SimProcess process) {
        SimThread adopted = new SimThread(thread, process);
        THREADS.put(idOf(thread), adopted);
        process.threads.add(adopted);
        process.kernel.threads++;
        adopted.schedule();
    }

    /** Lets other threads run until a call of {@link #wake}, an interrupt or the timeout. */
    public void block(long ns) {
        throwIfKilled();
        kernel.traceWait(this, ns);
        interruptPending |= Thread.interrupted();
        waiting = true;
        if (ns < LONGEST_TIMEOUT_NS) {
            long turn = turns;
            kernel.timeline.afterUnless(
                    process.clock().toTrueUs(ns) + process.wakeupDelayUs(thread),
                    () -> turns != turn || !waiting,
                    () -> {
                        waiting = false;
                        process.onDue(this);
                    });
        }
        kernel.monitors.onBlock(this);
        setRunning(null);
        kernel.dispatch();
        awaitTurn();
    }

    /** Waits for a condition whose changes call {@link #wake}, or for the timeout. */
    void await(BooleanSupplier condition, long ns) throws InterruptedException {
        long start = process.clock().nowNs();
        for (long left = ns;
                left > 0 && !condition.getAsBoolean();
                left = ns - (process.clock().nowNs() - start)) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            block(left);
        }
    }

    /** Ends the current {@link #block}, if there is one. */
    public void wake() {
        if (waiting) {
            waiting = false;
            schedule();
        }
    }

    void schedule() {
        kernel.timeline.after(process.wakeupDelayUs(thread), () -> process.onDue(this));
    }

    void resume() {
        resumed = true;
        if (thread != Thread.currentThread()) {
            LockSupport.unpark(thread);
        }
    }

    private void awaitTurn() {
        while (!resumed) {
            LockSupport.park();
        }
        resumed = false;
        turns++;
        readings = 0;
        random = new SplittableRandom(kernel.random.nextLong());
        kernel.monitors.onResume(this);
        setRunning(this);
        if (interruptPending) {
            interruptPending = false;
            thread.interrupt();
        }
        throwIfKilled();
    }

    void throwIfKilled() {
        if (!process.isAlive()) {
            throw new Killed();
        }
    }

    void join(long ns) throws InterruptedException {
        joiners.add(current());
        current().await(() -> of(thread) == null, ns);
    }

    StackTraceElement[] stack() {
        return thread.getStackTrace();
    }

    @Override
    protected void onPark(long ns) {
        throwIfKilled();
        if (!permit) {
            parked = true;
            block(thread.isInterrupted() ? 0 : ns);
            parked = false;
        }
        permit = false;
    }

    @Override
    protected void onUnpark() {
        permit = true;
        if (parked) {
            wake();
        }
    }

    @Override
    protected void onInterrupt() {
        interruptPending = true;
        wake();
    }

    @Override
    protected boolean onStart(Thread child) {
        boolean servesJvm =
                !initializers.isEmpty() || child.getClass().getName().startsWith("jdk.");
        if (servesJvm || of(child) != null) {
            return false;
        }
        if (process.isAlive()) {
            adopt(child, process);
        }
        return !process.isAlive();
    }

    @Override
    protected void onRun() {
        if (!begun) {
            begun = true;
            awaitTurn();
        }
    }

    @Override
    protected void onExit() {
        THREADS.remove(idOf(thread));
        process.threads.remove(this);
        kernel.threads--;
        joiners.forEach(SimThread::wake);
        setRunning(null);
        kernel.dispatch();
    }

    @Override
    protected long nowNs() {
        return readsClock() ? process.clock().nowNs() : 0;
    }

    @Override
    protected long wallMs() {
        return readsClock() ? process.clock().wallMs() : 0;
    }

    private boolean readsClock() {
        if (initializers.isEmpty() && ++readings > spinReadings) {
            block(SPIN_PAUSE_NS);
        }
        return initializers.isEmpty();
    }

    @Override
    protected RandomGenerator random() {
        return initializers.isEmpty() ? random : initializers.peek();
    }
}
