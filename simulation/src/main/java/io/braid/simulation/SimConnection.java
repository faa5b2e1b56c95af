package io.braid.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A TCP connection to a broker on top of the unordered {@link Network}. Requests and responses arrive once and in order. The first timeout
 * closes the connection and fails all requests in flight.
 */
final class SimConnection {
    private static final long TIMEOUT_MS = 2_500;

    private final SimCluster cluster;
    private final SimProcess from;
    private final int to;
    private final Deque<Call> inFlight = new ArrayDeque<>();
    private int sent;
    private boolean closed;
    private Runnable onClosed = () -> {};

    // The state at the broker's end of the connection.
    private final Map<Integer, Runnable> early = new HashMap<>();
    private SimBroker server;
    private int served;

    private static final class Call {
        private final Runnable onFailure;
        /** Null until the response has arrived. */
        private Runnable complete;

        Call(Runnable onFailure) {
            this.onFailure = onFailure;
        }
    }

    SimConnection(SimCluster cluster, SimProcess from, int to) {
        this.cluster = cluster;
        this.from = from;
        this.to = to;
    }

    int broker() {
        return to;
    }

    boolean closed() {
        return closed;
    }

    /** Sets the task that the broker runs when it notices that the connection has closed. */
    void onClosed(Runnable task) {
        onClosed = task;
    }

    /** Sends a request on the open connection, and calls one of the two callbacks once. */
    <A> void call(BiConsumer<SimBroker, Consumer<A>> handler, Consumer<A> onResponse, Runnable onFailure) {
        Call call = new Call(onFailure);
        int number = sent++;
        inFlight.add(call);
        cluster.network.<SimBroker, A>call(
                from,
                to,
                () -> cluster.broker(to),
                (broker, respond) -> arrive(broker, number, () -> handler.accept(broker, respond)),
                TIMEOUT_MS,
                response -> {
                    call.complete = () -> onResponse.accept(response);
                    while (!inFlight.isEmpty() && inFlight.peek().complete != null) {
                        inFlight.remove().complete.run();
                    }
                },
                this::close);
    }

    private void arrive(SimBroker broker, int number, Runnable serve) {
        if (server == null) {
            server = broker;
        }
        if (server == broker && number >= served) {
            early.put(number, serve);
            while (early.containsKey(served)) {
                early.remove(served++).run();
            }
        }
    }

    void close() {
        if (closed) {
            return;
        }
        closed = true;
        if (server != null) {
            cluster.network.send(from.machine(), to, () -> server.run(onClosed));
        }
        List<Call> failed = List.copyOf(inFlight);
        inFlight.clear();
        failed.forEach(call -> call.onFailure.run());
    }
}
