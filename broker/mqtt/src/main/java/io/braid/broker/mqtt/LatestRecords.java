package io.braid.broker.mqtt;

import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.KeyPage;
import io.braid.protocol.keys.KeyQuery;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the latest records of keys in the node's own topics. Each partition has one request in flight, which bounds the memory, and
 * the waiting reads share the next. Owned by its worker's loop.
 */
final class LatestRecords {
    private static final int MAX_BYTES = 256 << 10;

    private record Partition(String topic, int index) {}

    @SuppressWarnings("ArrayRecordComponent") // nobody changes or compares it
    private record Read(byte[] key, CompletableFuture<KeyPage> result) {}

    private final Worker worker;

    /** Only the partitions with unfinished reads. */
    private final Map<Partition, Queue<Read>> queues = new HashMap<>();

    LatestRecords(Worker worker) {
        this.worker = worker;
    }

    /** The page has a version. Charge or drop its record in the callback. */
    CompletableFuture<KeyPage> read(String topic, byte[] key) {
        int index = worker.image()
                .topic(topic)
                .map(found -> found.keyPlacement().partitionOf(key))
                .orElse(0);
        Read read = new Read(key, new CompletableFuture<>());
        queues.computeIfAbsent(new Partition(topic, index), partition -> {
                    worker.post(() -> send(partition));
                    return new ArrayDeque<>();
                })
                .add(read);
        return read.result;
    }

    private void send(Partition partition) {
        Queue<Read> queue = queues.get(partition);
        List<byte[]> keys =
                queue.stream().limit(KeyApis.MAX_KEYS).map(Read::key).toList();
        KeyQuery query = KeyQuery.latest(partition.topic, keys).withLimits(1, MAX_BYTES);
        var unused = Worker.attempt(() -> worker.keys(Access.NODE).read(query))
                .thenAccept(result -> complete(partition, queue, result.pages()))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        keys.forEach(key -> queue.remove().result.completeExceptionally(failure));
                    }
                    if (queue.isEmpty()) {
                        queues.remove(partition);
                    } else {
                        worker.post(() -> send(partition));
                    }
                });
    }

    /** A limit can end a result early. The other reads then stay in the queue. */
    private static void complete(Partition partition, Queue<Read> queue, List<KeyPage> pages) {
        if (!isComplete(pages.get(0))) {
            throw Reason.BUSY.because(
                    "the keys of " + partition.topic
                            + " have no version; set key.partitioner for that topic, or delete it so that the brokers create it");
        }
        pages.stream()
                .takeWhile(LatestRecords::isComplete)
                .forEach(page -> queue.remove().result.complete(page));
    }

    private static boolean isComplete(KeyPage page) {
        return page.version().isPresent() && !(page.records().isEmpty() && page.more());
    }
}
