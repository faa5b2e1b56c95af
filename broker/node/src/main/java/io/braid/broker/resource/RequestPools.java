package io.braid.broker.resource;

import io.braid.broker.component.Component;
import io.braid.broker.metrics.Metric;
import io.braid.broker.metrics.NodeMetrics;
import io.braid.protocol.memory.Parallelism;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * The thread pools that request handlers share. The limit on in-flight requests per connection bounds their queues.
 *
 * @param readers threads that may block on disk I/O
 * @param coldReads runs tasks on the readers, and counts them
 * @param topicReaders load the topics of requests, which must not wait behind the reads of lagging consumers
 * @param background a small pool for work that would stall an event loop
 */
public record RequestPools(
        ThreadPoolExecutor readers,
        Executor coldReads,
        ExecutorService topicReaders,
        ExecutorService checkers,
        ExecutorService background,
        ExecutorService offsetWriters,
        ExecutorService telemetryDecoder)
        implements Component {
    public static RequestPools of(NodeRuntime runtime, int readerThreads, NodeMetrics metrics) {
        ThreadPoolExecutor readers = pool(runtime, "braid-reader", readerThreads);
        metrics.bind(Metric.READER_QUEUE, readers.getQueue()::size);
        return new RequestPools(
                readers,
                read -> {
                    metrics.log().onColdRead();
                    readers.execute(read);
                },
                pool(runtime, "braid-topic-reader", Math.max(2, readerThreads)),
                pool(runtime, "braid-check", Math.max(2, Parallelism.ofProcess().threads())),
                pool(runtime, "braid-admin", 2),
                pool(runtime, "braid-offsets", 2),
                pool(runtime, "braid-telemetry", 1));
    }

    private static ThreadPoolExecutor pool(NodeRuntime runtime, String name, int threads) {
        return runtime.pool(name + "-%d", threads, 30, new LinkedBlockingQueue<>());
    }

    /** Resizes the pool for reads that may block on disk. */
    public void resizeReaders(int threads) {
        if (threads > readers.getMaximumPoolSize()) {
            readers.setMaximumPoolSize(threads);
            readers.setCorePoolSize(threads);
        } else {
            readers.setCorePoolSize(threads);
            readers.setMaximumPoolSize(threads);
        }
    }

    @Override
    public void close() {
        List.of(readers, topicReaders, checkers, background, offsetWriters, telemetryDecoder)
                .forEach(ExecutorService::shutdown);
    }
}
