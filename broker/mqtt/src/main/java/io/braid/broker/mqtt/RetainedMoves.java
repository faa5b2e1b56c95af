package io.braid.broker.mqtt;

import io.braid.broker.config.key.MqttTopicNames;
import io.braid.broker.handler.Futures;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.KeyListPosition;
import io.braid.protocol.keys.KeyListQuery;
import io.braid.protocol.keys.ReadKeysResponse.ListedKey;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Moves the retained messages of names that the routes now lead to another topic. Each node does so once after its start, so the last
 * node of a rolling restart finds those that the others have stored meanwhile. Owned by its worker's loop.
 */
final class RetainedMoves {
    private static final int PAGE_BYTES = 1 << 20;
    private static final long RETRY_MS = 5_000;

    /** Subscriptions wait for the first attempt, but not for a topic that stays unavailable. */
    final CompletableFuture<Void> attempted = new CompletableFuture<>();

    private final Worker worker;
    private final AtomicBoolean due = new AtomicBoolean(true);

    RetainedMoves(Worker worker) {
        this.worker = worker;
    }

    /** Starts an attempt, unless one is running or has succeeded. Any thread may call it once the topics exist. */
    void start() {
        if (due.compareAndSet(true, false)) {
            var unused = Worker.done()
                    .thenComposeAsync(any -> moveAll(), worker::post)
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            worker.after(RETRY_MS, () -> due.set(true));
                        }
                        attempted.complete(null);
                    });
        }
    }

    private CompletableFuture<Void> moveAll() {
        CompletableFuture<Void> moved = Worker.done();
        for (TopicImage retained : worker.image().topicsWithPrefix(MqttTopicNames.retained(""))) {
            Optional<TopicImage> source = MqttTopicNames.sourceOfRetained(retained.name())
                    .filter(name -> retained.isWritable() && !List.of(name).containsAll(worker.server.routes.topics()))
                    .flatMap(worker.image()::topic);
            if (source.isPresent()) {
                moved = moved.thenCompose(done -> move(source.get(), retained, Optional.empty()));
            }
        }
        return moved;
    }

    private CompletableFuture<Void> move(TopicImage source, TopicImage retained, Optional<KeyListPosition> after) {
        KeyListQuery query =
                new KeyListQuery(retained.name(), new byte[0], after, KeyApis.MAX_LISTED_KEYS, true, PAGE_BYTES, true);
        return worker.keys(Access.NODE)
                .list(query)
                .thenCompose(page -> Futures.all(page.keys().stream()
                                .map(listed -> move(source, retained, listed))
                                .toList())
                        .thenCompose(moved -> page.next().isEmpty()
                                ? Worker.done()
                                : worker.pause(1).thenCompose(paused -> move(source, retained, page.next()))));
    }

    private CompletableFuture<Void> move(TopicImage source, TopicImage retained, ListedKey listed) {
        String name = Message.nameOf(ByteBuffer.wrap(listed.key()));
        String target = name == null ? "" : worker.server.routes.topicOf(name);
        return target.isEmpty()
                        || target.equals(source.name())
                        || !RetainedStore.belongsTo(source, listed.latest().headers())
                ? Worker.done()
                : worker.messages.retained.move(retained, listed.key(), listed.latest(), worker.topic(target));
    }
}
