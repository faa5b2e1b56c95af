package io.braid.broker.mqtt;

import io.braid.broker.config.key.MqttTopicNames;
import io.braid.broker.reader.Page;
import io.braid.broker.reader.SharedReader;
import io.braid.broker.reader.Subscription;
import io.braid.image.TopicImage;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/** Follows the topic of the sessions, so that a connection learns when another node has written its session. Owned by its worker's loop. */
final class SessionWatch {
    private static final long WAIT_MS = 60_000;

    private final Worker worker;
    private CompletableFuture<Void> starting = Worker.done();
    private volatile boolean following;
    private boolean probing;

    SessionWatch(Worker worker) {
        this.worker = worker;
    }

    /** Completes on any thread once no later write can be missed. Any thread may call it. */
    CompletableFuture<Void> ready() {
        return following ? Worker.done() : Worker.done().thenComposeAsync(any -> start(), worker::post);
    }

    private CompletableFuture<Void> start() {
        if (starting.isDone() && !following) {
            TopicImage topic = worker.topic(MqttTopicNames.SESSIONS);
            SharedReader reader = worker.services.reader();
            starting = reader.ends(Access.NODE, worker.loop, topic).thenAccept(ends -> {
                Subscription records = reader.subscribe(Access.NODE, worker.loop, topic, ends, Optional.empty());
                following = true;
                follow(records);
            });
        }
        return starting;
    }

    /** Sends the clients to other nodes if this one reaches neither a controller nor the leaders of the sessions. */
    void checkIsolation() {
        if (following && !probing && !worker.services.hasController().getAsBoolean()) {
            probing = true;
            var unused = Worker.attempt(() -> worker.services
                            .reader()
                            .ends(Access.NODE, worker.loop, worker.topic(MqttTopicNames.SESSIONS)))
                    .whenComplete((ends, failure) -> {
                        probing = false;
                        if (failure != null && !worker.services.hasController().getAsBoolean()) {
                            var unusedClosing = worker.server.closeConnections(
                                    Reason.BUSY.because("this broker cannot reach the cluster; connect to another"));
                        }
                    });
        }
    }

    private void follow(Subscription records) {
        var unused = records.next(WAIT_MS)
                .thenAccept(page -> page.ifPresent(this::onPage))
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        follow(records);
                    } else {
                        following = false;
                        records.close();
                        var unusedClosing = worker.server.closeConnections(Rejection.of(failure));
                    }
                });
    }

    private void onPage(Page page) {
        for (Record record : page.records()) {
            Session owner = record.hasKey() ? worker.server.owners.get(Utils.utf8(record.key())) : null;
            if (owner != null) {
                owner.onRecord(record.offset(), SessionStore.writerOf(record.value()));
            }
        }
    }
}
