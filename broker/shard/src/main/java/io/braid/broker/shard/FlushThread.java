package io.braid.broker.shard;

import io.braid.protocol.runtime.NodeRuntime;
import io.braid.protocol.runtime.Shutdown;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Flushes logs to disk, one at a time, off the shard threads.
 *
 * <p>A shard makes one request and is notified when its log is durable. The next fsync covers everything that was
 * appended during the current one, which results in a group commit.
 */
final class FlushThread implements Runnable {
    // An empty element stops the thread.
    private final LinkedBlockingQueue<Optional<ShardHost>> requests = new LinkedBlockingQueue<>();
    private final Thread thread;
    private volatile boolean running = true;

    FlushThread(NodeRuntime runtime, String name) {
        this.thread = runtime.thread(name, this);
    }

    void start() {
        thread.start();
    }

    /** Requests an fsync of the shard's log. Called on the shard thread; a host has at most one request queued. */
    void request(ShardHost host) {
        requests.add(Optional.of(host));
    }

    /** Returns the number of queued requests. Any thread. */
    int queueDepth() {
        return requests.size();
    }

    @Override
    public void run() {
        try {
            for (Optional<ShardHost> next = requests.take(); next.isPresent() && running; next = requests.take()) {
                flush(next.get());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops after the current fsync, if any. An interrupt would close the file that is being flushed. */
    void stop() {
        running = false;
        requests.add(Optional.empty());
        Shutdown.join(thread, 0);
    }

    private static void flush(ShardHost host) {
        try {
            host.log().flusher().flush();
            host.flushed();
        } catch (IOException | RuntimeException e) {
            host.flushFailed(e);
        }
    }
}
