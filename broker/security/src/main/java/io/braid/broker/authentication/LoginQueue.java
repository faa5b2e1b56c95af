package io.braid.broker.authentication;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Queues authentication attempts until a thread checks them. Each client address has its own queue (a <em>lane</em>),
 * and the lanes are served round-robin. A flood from one address therefore delays the others by only one password hash
 * per attempt, and one address can fill only half of the total capacity. Thread-safe.
 */
public final class LoginQueue {
    /** The maximum total size of the queued messages. */
    public static final int MAX_BYTES = 8 << 20;

    /** The maximum total size of the messages queued for one client address. */
    public static final int MAX_ADDRESS_BYTES = MAX_BYTES / 2;

    /** The estimated heap usage of a queued check, excluding its message. */
    static final int OVERHEAD_BYTES = 256;

    private record Check(int bytes, Runnable action) {}

    private static final class Lane {
        final InetAddress address;
        final Queue<Check> ready = new ArrayDeque<>(2);
        int bytes;

        Lane(InetAddress address) {
            this.address = address;
        }
    }

    private final Executor threads;
    private final Map<InetAddress, Lane> lanes = new HashMap<>();
    /** The lanes that have a ready check. */
    private final Queue<Lane> turns = new ArrayDeque<>();

    private int bytes;

    /**
     * Creates an empty queue.
     *
     * @param threads receives one task per check, so its queue needs no limit
     */
    LoginQueue(Executor threads) {
        this.threads = threads;
    }

    /**
     * Queues a check.
     *
     * @throws RejectedExecutionException if the queue or the share of the address is full
     */
    void submit(InetAddress from, int messageBytes, Runnable action) {
        submitAfter(CompletableFuture.completedFuture(null), from, messageBytes, action);
    }

    /**
     * Reserves space now, and queues the check when the future completes.
     *
     * @throws RejectedExecutionException if the queue or the share of the address is full
     */
    void submitAfter(CompletableFuture<?> condition, InetAddress from, int messageBytes, Runnable action) {
        Check check = new Check(messageBytes + OVERHEAD_BYTES, action);
        Lane lane = reserve(from, check.bytes());
        var unused = condition.whenComplete((result, failure) -> {
            add(lane, check);
            threads.execute(() -> next().run());
        });
    }

    private synchronized Lane reserve(InetAddress from, int size) {
        Lane lane = lanes.getOrDefault(from, new Lane(from));
        if (size > MAX_BYTES - bytes || size > MAX_ADDRESS_BYTES - lane.bytes) {
            throw new RejectedExecutionException("waiting logins have reached the limit of " + MAX_BYTES
                    + " bytes per node or " + MAX_ADDRESS_BYTES + " bytes per address");
        }
        lanes.put(from, lane);
        lane.bytes += size;
        bytes += size;
        return lane;
    }

    private synchronized void add(Lane lane, Check check) {
        if (lane.ready.isEmpty()) {
            turns.add(lane);
        }
        lane.ready.add(check);
    }

    private synchronized Runnable next() {
        Lane lane = turns.remove();
        Check check = lane.ready.remove();
        if (!lane.ready.isEmpty()) {
            turns.add(lane);
        }
        bytes -= check.bytes();
        lane.bytes -= check.bytes();
        if (lane.bytes == 0) {
            lanes.remove(lane.address);
        }
        return check.action();
    }
}
