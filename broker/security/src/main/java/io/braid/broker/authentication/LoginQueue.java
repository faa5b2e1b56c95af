package io.braid.broker.authentication;

import io.braid.protocol.limit.FairQueue;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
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

    private record Check(InetAddress from, int bytes, Runnable action) {}

    private final Executor threads;
    private final FairQueue<InetAddress, Check> ready = new FairQueue<>();
    private final Map<InetAddress, Integer> bytesByAddress = new HashMap<>();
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
        Check check = new Check(from, messageBytes + OVERHEAD_BYTES, action);
        reserve(from, check.bytes());
        var unused = condition.whenComplete((result, failure) -> {
            add(check);
            threads.execute(() -> next().run());
        });
    }

    private synchronized void reserve(InetAddress from, int size) {
        if (size > MAX_BYTES - bytes || size > MAX_ADDRESS_BYTES - bytesByAddress.getOrDefault(from, 0)) {
            throw new RejectedExecutionException("waiting logins have reached the limit of " + MAX_BYTES
                    + " bytes per node or " + MAX_ADDRESS_BYTES + " bytes per address");
        }
        bytesByAddress.merge(from, size, Integer::sum);
        bytes += size;
    }

    private synchronized void add(Check check) {
        ready.add(check.from(), check);
    }

    private synchronized Runnable next() {
        Check check = ready.remove();
        bytes -= check.bytes();
        bytesByAddress.compute(check.from(), (from, held) -> held == check.bytes() ? null : held - check.bytes());
        return check.action();
    }
}
