package io.braid.protocol.runtime;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.nio.channels.spi.SelectorProvider;
import java.security.SecureRandom;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;

/** The JDK's implementation of each part of a runtime. */
final class SystemRuntime implements NodeClock {
    static NodeRuntime create() {
        var timers = new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory("runtime-timeouts", true));
        timers.setRemoveOnCancelPolicy(true);
        return new NodeRuntime(
                new SystemRuntime(),
                new SecureRandom(),
                () -> ThreadLocalRandom.current().nextLong(),
                timers,
                Thread::new,
                FastThreadLocalThread::new,
                SelectorProvider.provider());
    }

    @Override
    public long nowNs() {
        return System.nanoTime();
    }

    @Override
    public long wallMs() {
        return System.currentTimeMillis();
    }
}
