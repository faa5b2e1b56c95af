package io.braid.broker.shard;

import io.braid.broker.shard.component.ShardMessage;
import io.braid.protocol.invariant.Invariants;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.protocol.runtime.Shutdown;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongPredicate;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that runs a set of shards. Each cycle (a <em>poll</em>) processes messages, lets the shards append their
 * staged batches, and runs timers.
 *
 * <p>Other threads enter through {@link #submit}. A test can call {@link #poll} manually. An idle thread parks rather
 * than spins. While it is parked, another thread may briefly run in its place; see {@link #runHere}.
 */
final class ShardThread implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardThread.class);
    private static final int INBOX_CAPACITY = 1 << 16;
    private static final int MESSAGES_PER_POLL = 512;

    /** A coordinator's request is followed by a flush of its records, and that by an append. */
    private static final int MAX_FOLLOW_UPS = 2;

    private static final long TICK_MS = 100;
    /** A thread without shards has no timers. It only looks for messages to shards that it has just closed. */
    private static final long UNUSED_TICK_MS = 2000;

    /** The tick of a thread whose shards have no followers, and have done nothing for {@link #QUIET_AFTER_MS}. */
    private static final long QUIET_TICK_MS = 1000;

    private static final long QUIET_AFTER_MS = 3000;

    private static final long FULL_WAIT_NS = 100_000;

    /** An inline write that takes this long has probably waited for the disk. */
    static final long SLOW_WRITE_MS = 10;

    /** After a slow inline write, this thread does all writes for this multiple of its duration. */
    static final int SLOW_WRITE_BACKOFF = 20;

    private final NodeRuntime runtime;
    private final ManyToOneConcurrentArrayQueue<ShardMessage> inbox =
            new ManyToOneConcurrentArrayQueue<>(INBOX_CAPACITY);
    // Messages from the owner to itself: follow-ups, and those that overflowed the inbox.
    private final ArrayDeque<ShardMessage> overflow = new ArrayDeque<>();
    // Control messages that found the inbox full. The inbox accepts nothing until they have run, which preserves the
    // order.
    private final Queue<ShardMessage> deferred = new ConcurrentLinkedQueue<>();
    private final List<ShardHost> hosts = new ArrayList<>();
    private final List<ShardHost> dirty = new ArrayList<>();
    private final Thread thread;
    /** The holder of this lock owns the shards. The thread holds it except while it is parked. */
    private final ReentrantLock ownership = new ReentrantLock();

    private volatile boolean parked;
    private volatile boolean running = true;
    private volatile boolean ended;
    private long nextTickMs;
    private long activeUntilMs;
    private boolean active;
    /** Whether the thread is parked for longer than a tick. */
    private boolean quiet;

    private long inlineWritesFromMs;
    private boolean pollEnding;

    /** The thread in {@link #runWithFollowUps}, or null. Threads only compare it with themselves, so it need not be volatile. */
    private Thread collector;

    /** Null except during an inline write. */
    private Handoffs handoffs;

    ShardThread(NodeRuntime runtime, String name) {
        this.runtime = runtime;
        this.thread = runtime.thread(name, this);
    }

    void start() {
        thread.start();
    }

    /** Submits a message from any thread. Returns false if the inbox is full or the thread has stopped. */
    boolean submit(ShardMessage message) {
        if (!enqueue(message)) {
            return false;
        }
        wake();
        return true;
    }

    /**
     * Submits a message without waking an idle thread, which runs it with the next message or timer. A caller that then
     * finds the message urgent calls {@link #wake}.
     */
    boolean enqueue(ShardMessage message) {
        return isCollecting() ? overflow.add(message) : !ended && deferred.isEmpty() && inbox.offer(message);
    }

    /**
     * Submits a message that must not be dropped, from any thread and without waiting. The caller must bound the number
     * of its messages, for example by sending one for each resource that it releases.
     *
     * @return false if the thread has stopped
     */
    boolean submitControl(ShardMessage message) {
        if (!enqueue(message)) {
            if (ended) {
                return false;
            }
            deferred.add(message);
        }
        wake();
        return true;
    }

    /**
     * Runs a task on the calling thread if the shard thread is idle and has no messages, because two thread wakeups
     * cost more than a short task. Never waits. Any thread.
     *
     * @param task must be short, must not access the disk, and must leave no work for the end of a poll
     * @return false if the task did not run and must be submitted
     */
    boolean runHere(Runnable task) {
        if (!borrow()) {
            return false;
        }
        try {
            run(nowMs -> task.run(), 0);
            return true;
        } finally {
            giveBack();
        }
    }

    /**
     * Like {@link #runHere} for a write to the page cache. The kernel can delay such a write, so a slow one suspends
     * inline writes. If the write throws past its host, the shard thread dies, because the state of its shard is unknown.
     *
     * @param write receives the time, and returns false if it did nothing
     * @return false if the write must be submitted
     */
    boolean writeHere(LongPredicate write) {
        Handoffs later = new Handoffs();
        boolean written = writeHere(write, later);
        later.submit();
        return written;
    }

    /** Like {@link #writeHere(LongPredicate)} for one of several writes, after which the caller submits the handoffs. */
    boolean writeHere(LongPredicate write, Handoffs later) {
        if (!borrow()) {
            return false;
        }
        handoffs = later;
        try {
            long startMs = runtime.steadyMs();
            if (startMs < inlineWritesFromMs || !write.test(startMs)) {
                return false;
            }
            keepTicking();
            long tookMs = runtime.steadyMs() - startMs;
            if (tookMs >= SLOW_WRITE_MS) {
                inlineWritesFromMs = startMs + tookMs * SLOW_WRITE_BACKOFF;
            }
        } catch (RuntimeException | Error e) {
            overflow.addFirst(nowMs -> {
                throw new AssertionError("an inline write failed", e);
            });
        } finally {
            handoffs = null;
            giveBack();
        }
        return true;
    }

    /** Returns whether another thread runs the shards in {@link #writeHere}. Shard thread. */
    boolean isWritingInline() {
        return handoffs != null;
    }

    /** Passes a task to an executor, immediately or after the current inline write. Shard thread. */
    void handOff(Executor executor, Runnable task) {
        if (handoffs == null) {
            executor.execute(task);
        } else {
            handoffs.add(executor, task);
        }
    }

    /**
     * Runs a message, and then the first {@link #MAX_FOLLOW_UPS} messages that result from it. The shard thread runs any others.
     * Only within {@link #writeHere}.
     */
    void runWithFollowUps(ShardMessage message, long nowMs) {
        collector = Thread.currentThread();
        try {
            run(message, nowMs);
            for (int i = 0; i < MAX_FOLLOW_UPS && !overflow.isEmpty(); i++) {
                run(overflow.poll(), nowMs);
            }
        } finally {
            collector = null;
        }
    }

    private boolean isCollecting() {
        return Thread.currentThread().equals(collector);
    }

    /** Takes ownership of the shards if this thread is idle. */
    private boolean borrow() {
        if (!parked || ownership.isHeldByCurrentThread() || !ownership.tryLock()) {
            return false;
        }
        if (inbox.size() > 0 || !deferred.isEmpty() || !overflow.isEmpty() || !running) {
            ownership.unlock();
            return false;
        }
        return true;
    }

    private void giveBack() {
        boolean leftWork = !dirty.isEmpty() || !overflow.isEmpty() || (quiet && active);
        ownership.unlock();
        // The sender of a new message may have skipped the wakeup because of state that the borrower has since changed.
        if (leftWork || inbox.size() > 0) {
            wake();
        }
    }

    /** Wakes the thread to process its messages. Any thread. */
    void wake() {
        if (parked && !isCollecting()) {
            LockSupport.unpark(thread);
        }
    }

    /**
     * Submits a message that must not be dropped. If the inbox is full, the call waits or, on this thread itself, uses
     * an overflow queue. Must not be called on another shard thread. The message does not run if the thread has
     * stopped.
     */
    void submitBlocking(ShardMessage message) {
        while (!submit(message) && running) {
            if (ownership.isHeldByCurrentThread()) {
                overflow.add(message);
                return;
            }
            LockSupport.parkNanos(FULL_WAIT_NS);
        }
    }

    /** Returns the number of queued messages. Any thread. */
    int queueDepth() {
        return inbox.size();
    }

    /** Verifies that the caller owns the shards. They have no owner before the start and after the stop. */
    void checkOwner() {
        Invariants.check(ownership.isHeldByCurrentThread() || !thread.isAlive(), "one thread at a time runs a shard");
    }

    /** Adds a shard. Shard thread. */
    void add(ShardHost host) {
        checkOwner();
        hosts.add(host);
    }

    /** Removes a shard. Shard thread. */
    void remove(ShardHost host) {
        checkOwner();
        hosts.remove(host);
    }

    /** Leaves the remaining messages to the next poll, so that staged batches are appended first. Shard thread. */
    void endPoll() {
        pollEnding = true;
    }

    /** Marks a host as having work to finish before this poll ends. Shard thread. */
    void markDirty(ShardHost host) {
        checkOwner();
        dirty.add(host);
        keepTicking();
    }

    /** Records work that later ticks may have to continue. Shard thread. */
    void keepTicking() {
        active = true;
    }

    @Override
    public void run() {
        ownership.lock(); // Held permanently once the thread has exited.
        while (running) {
            long nowMs = runtime.steadyMs();
            if (poll(nowMs) == 0 && dirty.isEmpty()) {
                park(nowMs);
            }
        }
        ended = true;
        while (poll(runtime.steadyMs()) > 0) {} // Some messages hold buffers that they must release.
    }

    /** Runs one duty cycle and returns the number of messages processed. */
    int poll(long nowMs) {
        int taken = 0;
        ShardMessage message;
        pollEnding = false;
        while (taken < MESSAGES_PER_POLL && !pollEnding && (message = next()) != null) {
            taken++;
            run(message, nowMs);
        }
        for (int i = 0; i < dirty.size(); i++) {
            dirty.get(i).finish(nowMs);
        }
        dirty.clear();
        if (nowMs >= nextTickMs) {
            nextTickMs = nowMs + TICK_MS;
            for (int i = 0; i < hosts.size(); i++) {
                hosts.get(i).tick(nowMs);
            }
        }
        return taken;
    }

    private ShardMessage next() {
        ShardMessage message = overflow.isEmpty() ? inbox.poll() : overflow.poll();
        return message == null && !deferred.isEmpty() && inbox.size() == 0 ? deferred.poll() : message;
    }

    /** Stops the loop after the messages that are already queued. Must be called from another thread. */
    void stop() {
        running = false;
        LockSupport.unpark(thread);
        Shutdown.join(thread, 0);
    }

    /** Runs a message now. A message for a shard must use {@link ShardHost#run}, which handles its exceptions. */
    void run(ShardMessage message, long nowMs) {
        try {
            message.run(nowMs);
        } catch (RuntimeException e) {
            // The message belongs to no open shard, so no log depends on its result.
            LOG.error("event=shard_message_failed", e);
        }
    }

    private void park(long nowMs) {
        if (active) {
            active = false;
            activeUntilMs = nowMs + QUIET_AFTER_MS;
        }
        quiet = nowMs >= activeUntilMs;
        long pauseMs = hosts.isEmpty() ? UNUSED_TICK_MS : quiet ? QUIET_TICK_MS : TICK_MS;
        parked = true;
        ownership.unlock();
        try {
            if (inbox.isEmpty() && deferred.isEmpty() && running) {
                LockSupport.parkNanos(this, pauseMs * 1_000_000);
            }
        } finally {
            parked = false;
            ownership.lock();
        }
    }
}
