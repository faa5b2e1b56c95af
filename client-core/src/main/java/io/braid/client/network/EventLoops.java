package io.braid.client.network;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The event loop thread that runs the sockets, timers and callbacks of clients. By default, all clients in a process
 * share one, which starts with the first client and stops with the last. Thread-safe.
 */
public final class EventLoops implements AutoCloseable {
    private static final Object LOCK = new Object();
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static MultiThreadIoEventLoopGroup sharedGroup; // this and the count are guarded by LOCK
    private static int sharedUsers;

    private final MultiThreadIoEventLoopGroup group;
    private final boolean shared;
    private boolean closed;

    private EventLoops(MultiThreadIoEventLoopGroup group, boolean shared) {
        this.group = group;
        this.shared = shared;
    }

    /** Returns a reference to the process-wide event loop. You must close it. */
    public static EventLoops shared() {
        synchronized (LOCK) {
            if (sharedUsers++ == 0) {
                sharedGroup = newGroup();
            }
            return new EventLoops(sharedGroup, true);
        }
    }

    /** Creates a dedicated event loop. Close the clients that use it before you close it. */
    public static EventLoops own() {
        return new EventLoops(newGroup(), false);
    }

    private static MultiThreadIoEventLoopGroup newGroup() {
        ThreadFactory threads = task -> {
            Thread thread = new Thread(task, "braid-client-" + NAMES.getAndIncrement());
            thread.setDaemon(true);
            return thread;
        };
        return new MultiThreadIoEventLoopGroup(1, threads, NioIoHandler.newFactory());
    }

    EventLoop next() {
        return group.next();
    }

    /** Releases this reference, and stops the thread if it was the last. This method does not block. */
    @Override
    public void close() {
        synchronized (LOCK) {
            if (closed) {
                return;
            }
            closed = true;
            if (shared && --sharedUsers > 0) {
                return;
            }
        }
        var unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
