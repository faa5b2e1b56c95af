package io.braid.protocol.runtime;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ThreadFactory;

/** Event loops that know their runtime, because a selector accepts only the sockets of its own transport. */
final class EventLoops extends MultiThreadIoEventLoopGroup {
    private final NodeRuntime runtime;

    EventLoops(NodeRuntime runtime, String name, int size) {
        super(size, threads(runtime, name), NioIoHandler.newFactory(runtime.transport()));
        this.runtime = runtime;
    }

    private static ThreadFactory threads(NodeRuntime runtime, String poolName) {
        return new DefaultThreadFactory(poolName, true) {
            @Override
            protected Thread newThread(Runnable task, String name) {
                Thread thread = runtime.loopThreads().newThread(task);
                thread.setName(name);
                return thread;
            }
        };
    }

    NodeRuntime runtime() {
        return runtime;
    }
}
