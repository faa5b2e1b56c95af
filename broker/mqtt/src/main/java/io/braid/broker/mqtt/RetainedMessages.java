package io.braid.broker.mqtt;

import io.braid.broker.config.WillKeys;
import io.braid.broker.config.key.MqttTopicNames;
import io.braid.broker.handler.ReadQuota;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyListPosition;
import io.braid.protocol.keys.KeyListQuery;
import io.braid.protocol.keys.KeyRecord;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.utils.Utils;

/** Reads the retained messages of one subscription in one topic, a page at a time. Owned by the connection's event loop. */
final class RetainedMessages {
    private static final int PAGE_KEYS = 200;
    private static final int PAGE_BYTES = 64 << 10;

    final Feed.Interest interest;
    private final Connection connection;
    private final Worker worker;
    private final Hub hub;

    /** The node reads with its own permissions, but on the user's account. */
    private final ReadQuota quota;

    /** The parts of the filter that remain to be read. */
    private Optional<String> exactName;

    private Optional<String> prefix;
    private Optional<KeyListPosition> after = Optional.empty();
    private boolean reading;

    RetainedMessages(Feed.Interest interest) {
        this.interest = interest;
        this.connection = interest.feed.connection;
        this.worker = connection.worker;
        this.hub = interest.feed.hub;
        this.quota = worker.services.reader().quota(hub.user);
        this.exactName = interest.filter.exactName();
        this.prefix = interest.filter.prefix();
    }

    boolean isFinished() {
        return exactName.isEmpty() && prefix.isEmpty();
    }

    void read() {
        if (reading) {
            return;
        }
        reading = true;
        var unused = worker.onLoop(worker.server.moves.attempted)
                .thenCompose(moved -> worker.inTurn(connection.access, this::step))
                .whenComplete((progress, failure) -> {
                    if (failure != null) {
                        connection.close(Rejection.of(failure));
                    }
                    reading = false;
                    connection.subscriptions.onRead(failure == null && progress);
                });
    }

    private CompletableFuture<Boolean> step() {
        if (quota.allowedBytes() == 0) {
            return CompletableFuture.completedFuture(false);
        }
        TopicImage retained = worker.topic(MqttTopicNames.retained(hub.topic.name()));
        if (exactName.isPresent()) {
            byte[] key = Utils.utf8(exactName.get());
            return worker.latest.read(retained.name(), key).thenApply(page -> {
                boolean queued = page.records().stream().allMatch(record -> offer(retained, key, record));
                exactName = exactName.filter(any -> !queued);
                return queued;
            });
        }
        return worker.keys(Access.NODE)
                .list(new KeyListQuery(
                        retained.name(), Worker.listable(prefix.orElseThrow()), after, PAGE_KEYS, true, PAGE_BYTES))
                .thenApply(page -> {
                    int count = 0;
                    while (count < page.keys().size()
                            && offer(
                                    retained,
                                    page.keys().get(count).key(),
                                    page.keys().get(count).latest())) {
                        count++;
                    }
                    if (count == 0 && !page.keys().isEmpty()) {
                        return false;
                    }
                    boolean pastNames = count > 0
                            && WillKeys.isWill(page.keys().get(count - 1).key());
                    after = page.nextAfter(count).filter(any -> !pastNames);
                    prefix = prefix.filter(any -> after.isPresent());
                    return true;
                });
    }

    /** Returns false if the outbox has no room for the message. */
    private boolean offer(TopicImage retained, byte[] key, KeyRecord record) {
        String name = Message.nameOf(ByteBuffer.wrap(key));
        quota.charge(name == null ? 0 : record.sizeInBytes());
        if (name == null
                || record.value() == null
                || !interest.filter.matches(name)
                || !interest.routes.current.topicOf(name).equals(hub.topic.name())
                || !interest.feed.interests.contains(interest)
                || !connection.access.coversName(name)
                || !RetainedStore.belongsTo(hub.topic, record.headers())) {
            return true;
        }
        Delivery delivery = new Delivery(Message.of(retained, name, record)).matching(interest.options);
        delivery.retain = true;
        return (interest.options.noLocal() && delivery.message.isFrom(connection)) || connection.outbox.offer(delivery);
    }
}
