package io.braid.simulation;

import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The network between machines, which delays, reorders, duplicates and drops messages. Messages are immutable. A
 * request reaches whichever process serves the address when it arrives; a response reaches only the process that sent
 * the request.
 */
final class Network {
    private static final int LOCAL_US = 20;

    private final Timeline timeline;
    private final SeededRandom chance;
    private final boolean[][] cut;
    /** The extra delay of each machine's outgoing messages. */
    private final long[] lagUs;

    private int lossPercent;
    private int duplicatePercent;
    private int latePercent;

    Network(Timeline timeline, SeededRandom chance, int machines) {
        this.timeline = timeline;
        this.chance = chance;
        this.cut = new boolean[machines][machines];
        this.lagUs = new long[machines];
    }

    /** Sets the percentages of lost, duplicated and late messages. */
    void quality(int lossPercent, int twicePercent, int latePercent) {
        this.lossPercent = lossPercent;
        this.duplicatePercent = twicePercent;
        this.latePercent = latePercent;
    }

    /** Blocks all messages in one direction. */
    void cut(int from, int to) {
        cut[from][to] = from != to;
    }

    /** Delays a machine's outgoing messages. Delayed messages arrive even if the machine fails or the link is cut. */
    void lag(int from, long ms) {
        lagUs[from] = ms * 1000;
    }

    void heal() {
        for (boolean[] row : cut) {
            Arrays.fill(row, false);
        }
        Arrays.fill(lagUs, 0);
    }

    /** Whether messages can pass in this direction. */
    boolean reaches(int from, int to) {
        return !cut[from][to];
    }

    boolean reachBoth(int a, int b) {
        return reaches(a, b) && reaches(b, a);
    }

    void send(int from, int to, Runnable deliver) {
        if (from == to) {
            timeline.after(LOCAL_US, deliver);
            return;
        }
        if (cut[from][to] || chance.percent(lossPercent)) {
            return;
        }
        later(from, to, deliver);
        if (chance.percent(duplicatePercent)) {
            later(from, to, deliver);
        }
    }

    private void later(int from, int to, Runnable deliver) {
        long delayUs = chance.percent(latePercent) ? chance.between(20_000, 5_000_000) : chance.between(100, 2_500);
        boolean delayed = lagUs[from] > 0;
        timeline.after(delayUs + lagUs[from], () -> {
            if (delayed || !cut[from][to]) {
                deliver.run();
            }
        });
    }

    /**
     * Sends a request and calls exactly one of the two callbacks, once.
     *
     * @param server supplies the process that serves the address when the request arrives, or null if there is none
     * @param handler runs on the server and receives a callback for the response
     */
    <P extends SimProcess, A> void call(
            SimProcess from,
            int to,
            Supplier<P> server,
            BiConsumer<P, Consumer<A>> handler,
            long timeoutMs,
            Consumer<A> onResponse,
            Runnable onFailure) {
        boolean[] over = new boolean[1];
        int home = from.machine();
        Consumer<Runnable> once = then -> from.run(() -> {
            if (!over[0]) {
                over[0] = true;
                then.run();
            }
        });
        send(home, to, () -> {
            P target = server.get();
            if (target == null) {
                send(to, home, () -> once.accept(onFailure));
            } else {
                target.run(() -> handler.accept(
                        target, response -> send(to, home, () -> once.accept(() -> onResponse.accept(response)))));
            }
        });
        timeline.afterUnless(from.clock.toTrueUs(timeoutMs), () -> over[0], () -> once.accept(onFailure));
    }
}
