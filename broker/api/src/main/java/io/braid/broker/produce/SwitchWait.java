package io.braid.broker.produce;

import io.braid.broker.handler.MetadataSource;
import io.braid.image.ClusterImage;
import io.braid.image.Relocation;
import io.braid.image.TopicImage;
import io.braid.protocol.network.ConnectionState;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Delays the produce requests of a connection during a partition move, in two cases.
 *
 * <ul>
 * <li>The partition is about to arrive on this broker. The source can learn of the switch first and redirect its producers
 *     here, and rejecting them would cost a backoff.
 * <li>An earlier request has a batch without a sequence number for the partition. It may have to follow the partition to
 *     another shard, and nothing else would stop later batches from overtaking it.
 * </ul>
 *
 * <p>Owned by the connection's event loop; the connection's limit on requests in flight bounds the queue.
 */
final class SwitchWait {
    private static final int MAX_WAIT_MS = 500;

    private final ArrayDeque<Runnable> delayed = new ArrayDeque<>();
    private boolean waiting;

    /** Returns whether another broker leads the partition and is copying it to this one. */
    static boolean isArriving(ClusterImage image, TopicImage topic, int partition, int brokerId) {
        Relocation moving = topic.relocations().get(partition);
        return moving != null
                && moving.move().isPresent()
                && image.shardOf(topic, partition).leader() != brokerId
                && moving.incoming()
                        .flatMap(copy -> image.shard(copy.shardId()))
                        .filter(target -> target.leader() == brokerId)
                        .isPresent();
    }

    /** Runs {@code resume} once an image meets the condition or the wait times out, and then the delayed requests. */
    static void start(
            ConnectionState connection, MetadataSource metadata, Predicate<ClusterImage> arrived, Runnable resume) {
        SwitchWait wait = begin(connection);
        wait.delayed.addFirst(resume);
        var unused = metadata.awaitImage(arrived, MAX_WAIT_MS).thenRunAsync(wait::end, connection.eventLoop());
    }

    /** Delays the connection's later requests until the returned action runs, on any thread. Running it again has no effect. */
    static Runnable holdLater(ConnectionState connection) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        var unused = done.thenRunAsync(begin(connection)::end, connection.eventLoop());
        return () -> done.complete(null);
    }

    private static SwitchWait begin(ConnectionState connection) {
        SwitchWait wait = connection.get(SwitchWait.class).orElseGet(SwitchWait::new);
        connection.put(wait);
        wait.waiting = true;
        return wait;
    }

    boolean isWaiting() {
        return waiting;
    }

    /** Queues a request after the one that waits. */
    void delay(Runnable request) {
        delayed.add(request);
    }

    private void end() {
        waiting = false;
        while (!waiting && !delayed.isEmpty()) {
            delayed.poll().run();
        }
    }
}
