package io.braid.simulation.kernel;

import io.braid.protocol.runtime.NodeRuntime;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.SimClock;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** A group of threads that share a clock, and are paused and killed together. A new thread joins its creator's process. */
public final class SimProcess {
    final Kernel kernel;
    final List<SimThread> threads = new ArrayList<>();
    private final String name;
    private final SimClock clock;
    private final Map<String, Object> locals = new HashMap<>();
    private final List<Runnable> onKill = new ArrayList<>();
    private final List<SimThread> deferred = new ArrayList<>();
    private String slowThreads = "";
    private long slowUs;
    private boolean paused;
    private boolean alive = true;

    /** The body of a thread. An exception fails the run. */
    @FunctionalInterface
    public interface Task {
        void run() throws Exception;
    }

    SimProcess(Kernel kernel, String name, SimClock clock) {
        this.kernel = kernel;
        this.name = name;
        this.clock = clock;
    }

    /** Returns the process of the calling thread. */
    public static SimProcess current() {
        return SimThread.current().process;
    }

    /** Returns whether the caller is a simulated thread whose process has not been killed. */
    public static boolean isCallerAlive() {
        return SimThread.current() != null && current().alive;
    }

    public String name() {
        return name;
    }

    public SimClock clock() {
        return clock;
    }

    /** Returns the runtime of the node or clients in this process. Only the process itself may call this. */
    public NodeRuntime runtime() {
        return local("runtime", () -> {
            SeededRandom random = kernel.random.split();
            return new NodeRuntime(
                    clock,
                    random,
                    random,
                    Calls.timers(),
                    Thread::new,
                    FastThreadLocalThread::new,
                    SelectorProvider.provider());
        });
    }

    public boolean isAlive() {
        return alive;
    }

    /** Starts a thread in this process, unless the process is dead. */
    public Thread start(String threadName, Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (Exception e) {
                        if (alive) {
                            kernel.fail(e);
                        }
                    }
                },
                threadName);
        if (alive) {
            SimThread.adopt(thread, this);
            thread.start();
        }
        return thread;
    }

    /** Like SIGKILL. The threads still run their finally blocks, but by then they have no disk and no network. */
    public void kill() {
        if (alive) {
            alive = false;
            kernel.onKilled(this);
            onKill.forEach(Runnable::run);
            resume();
            threads.forEach(SimThread::wake);
        }
    }

    public void onKill(Runnable release) {
        onKill.add(release);
    }

    /** Like SIGSTOP. */
    public void pause() {
        paused = alive;
    }

    /** Like SIGCONT. */
    public void resume() {
        paused = false;
        deferred.forEach(SimThread::schedule);
        deferred.clear();
    }

    /** Delays each wakeup of the threads whose names have this prefix by up to {@code us}, so that their queues grow. */
    public void starve(String prefix, long us) {
        slowThreads = prefix;
        slowUs = us;
    }

    /** Returns a value that exists once per process, and creates it if it is missing. */
    @SuppressWarnings("unchecked")
    public <T> T local(String key, Supplier<T> initial) {
        if (!locals.containsKey(key)) {
            locals.put(key, initial.get());
        }
        return (T) locals.get(key);
    }

    void setLocal(String key, Object value) {
        locals.put(key, value);
    }

    long wakeupDelayUs(Thread thread) {
        SeededRandom random = kernel.random;
        boolean starved = slowUs > 0 && thread.getName().startsWith(slowThreads);
        return random.between(2, starved ? slowUs : random.oneIn(50) ? 3_000 : 100);
    }

    void onDue(SimThread thread) {
        if (paused) {
            deferred.add(thread);
        } else {
            kernel.select(thread);
        }
    }
}
