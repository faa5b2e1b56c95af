package io.braid.simulation.kernel;

import io.braid.simulation.hooks.Hooks;
import java.util.ArrayList;
import java.util.List;

/**
 * Replaces {@code synchronized}, {@code wait} and {@code notify}, which would block a thread without telling the kernel.
 * Threads switch only when they wait, so a monitor is contended only if a waiting thread holds it.
 */
@SuppressWarnings("ReferenceEquality") // A monitor belongs to an identity.
final class Monitors {
    private final List<SimThread> blockedHolders = new ArrayList<>();
    private final List<Waiter> entering = new ArrayList<>();
    private final List<Waiter> waiting = new ArrayList<>();

    private static final class Waiter {
        final SimThread thread;
        final Object monitor;

        Waiter(SimThread thread, Object monitor) {
            this.thread = thread;
            this.monitor = monitor;
        }
    }

    void onBlock(SimThread thread) {
        if (!thread.held.isEmpty()) {
            blockedHolders.add(thread);
        }
    }

    void onResume(SimThread thread) {
        blockedHolders.remove(thread);
    }

    void enter(SimThread thread, Object monitor) {
        while (isHeld(monitor)) {
            entering.add(new Waiter(thread, monitor));
            thread.block(Hooks.FOREVER);
        }
        thread.held.add(monitor);
    }

    void exit(SimThread thread, Object monitor) {
        int index = lastEntry(thread, monitor);
        if (index >= 0) { // A thread that is killed in wait() does not enter again.
            thread.held.remove(index);
            wake(entering, monitor);
        }
    }

    void await(SimThread thread, Object monitor, long ns) throws InterruptedException {
        int entries = 0;
        for (; lastEntry(thread, monitor) >= 0; entries++) {
            exit(thread, monitor);
        }
        Waiter waiter = new Waiter(thread, monitor);
        waiting.add(waiter);
        try {
            thread.await(() -> !waiting.contains(waiter), ns);
        } finally {
            waiting.remove(waiter);
            for (; entries > 0; entries--) {
                enter(thread, monitor);
            }
        }
    }

    void signal(Object monitor) {
        wake(waiting, monitor);
    }

    private boolean isHeld(Object monitor) {
        for (int i = 0; i < blockedHolders.size(); i++) {
            if (lastEntry(blockedHolders.get(i), monitor) >= 0) {
                return true;
            }
        }
        return false;
    }

    static int lastEntry(SimThread thread, Object monitor) {
        int index = thread.held.size() - 1;
        while (index >= 0 && thread.held.get(index) != monitor) {
            index--;
        }
        return index;
    }

    private static void wake(List<Waiter> waiters, Object monitor) {
        for (int i = waiters.size() - 1; i >= 0; i--) {
            if (waiters.get(i).monitor == monitor) {
                waiters.remove(i).thread.wake();
            }
        }
    }
}
