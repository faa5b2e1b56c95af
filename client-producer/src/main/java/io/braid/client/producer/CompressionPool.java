package io.braid.client.producer;

import io.braid.protocol.runtime.NodeRuntime;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * The compression threads, one per processor, shared by all producers in the process. Idle threads exit. The limit on
 * in-flight requests bounds the queue.
 */
final class CompressionPool {
    private static final ThreadPoolExecutor POOL = create();

    private CompressionPool() {}

    static void execute(Runnable task) {
        POOL.execute(task);
    }

    private static ThreadPoolExecutor create() {
        int threads = Runtime.getRuntime().availableProcessors();
        return NodeRuntime.SYSTEM.pool("braid-compress-%d", threads, 10, new LinkedBlockingQueue<>());
    }
}
