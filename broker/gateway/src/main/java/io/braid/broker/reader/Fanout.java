package io.braid.broker.reader;

import io.braid.broker.access.Caller;
import io.braid.image.TopicImage;
import io.braid.image.acl.Acls;
import io.braid.protocol.network.SharedBudget;
import io.netty.util.concurrent.EventExecutor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** The subscriptions of one user on one event loop, by partition and by key. Owned by the event loop. */
final class Fanout {
    /** The interval of the ACL check. An idle tail stays for one to two intervals, so that the next long poll finds it. */
    private static final long TICK_MS = 1_000;
    /** The estimated heap size of a tail, and of its partition in the shared fetch. */
    private static final int TAIL_BYTES = 600;

    private static final int SUBSCRIPTION_BYTES = 600;
    private static final int POSITION_BYTES = 16;

    private final SharedReader reader;
    private final Caller user;
    private final EventExecutor loop;
    private final SharedFetch fetch;
    private final Map<PartitionId, Tail> tails = new HashMap<>();
    private final Map<Uuid, Map<ByteBuffer, Set<Subscription>>> keyReaders = new HashMap<>();
    private final Set<Subscription> subscriptions = new LinkedHashSet<>();
    private Set<Tail> idle = new LinkedHashSet<>();
    private Set<Tail> expiring = new LinkedHashSet<>();
    private Acls checkedAcls;

    Fanout(SharedReader reader, Caller user, EventExecutor loop, SharedFetch fetch) {
        this.reader = reader;
        this.user = user;
        this.loop = loop;
        this.fetch = fetch;
        scheduleTick();
    }

    Caller user() {
        return user;
    }

    EventExecutor loop() {
        return loop;
    }

    SharedFetch fetch() {
        return fetch;
    }

    /** Registers a subscription, and returns the tail of each partition. Throws if the budget is exhausted. */
    Tail[] add(Subscription subscription, TopicImage topic, int[] partitions) {
        List<PartitionId> ids = Arrays.stream(partitions)
                .mapToObj(partition -> new PartitionId(topic.id(), partition))
                .toList();
        long missing = ids.stream().filter(id -> !tails.containsKey(id)).count();
        SharedBudget heap = reader.services().heap();
        if (!heap.tryTake(user.principal(), missing * TAIL_BYTES + bytesOf(partitions.length))) {
            throw Errors.BROKER_NOT_AVAILABLE.exception("the node has no memory to follow topic " + topic.name()
                    + "; retry later, or raise " + heap.setting());
        }
        subscriptions.add(subscription);
        subscription
                .key()
                .ifPresent(key -> keyReaders
                        .computeIfAbsent(topic.id(), any -> new LinkedHashMap<>())
                        .computeIfAbsent(key, any -> new LinkedHashSet<>(2))
                        .add(subscription));
        Tail[] found = new Tail[partitions.length];
        for (int i = 0; i < found.length; i++) {
            found[i] = tails.computeIfAbsent(ids.get(i), id -> new Tail(this, topic, id));
            found[i].add(subscription);
        }
        return found;
    }

    void remove(Subscription subscription, Uuid topicId, Tail[] used) {
        subscriptions.remove(subscription);
        reader.services().heap().release(user.principal(), bytesOf(used.length));
        subscription.key().ifPresent(key -> {
            Map<ByteBuffer, Set<Subscription>> byKey = keyReaders.get(topicId);
            byKey.get(key).remove(subscription);
            byKey.remove(key, Set.of());
            keyReaders.remove(topicId, Map.of());
        });
        for (Tail tail : used) {
            tail.remove(subscription);
        }
    }

    private static long bytesOf(int partitions) {
        return SUBSCRIPTION_BYTES + (long) partitions * POSITION_BYTES;
    }

    Map<ByteBuffer, Set<Subscription>> keyReaders(Uuid topicId) {
        return keyReaders.getOrDefault(topicId, Map.of());
    }

    /** Queues all pages before it wakes any reader, because a reader's callback may change the subscriptions. */
    void publish(Map<Tail, Page> pages) {
        List<Subscription> affected = new ArrayList<>();
        pages.forEach((tail, page) -> tail.publish(page, affected));
        affected.forEach(Subscription::advance);
    }

    void onIdle(Tail tail) {
        expiring.remove(tail);
        idle.add(tail);
    }

    private void scheduleTick() {
        var unused = loop.schedule(this::tick, TICK_MS, TimeUnit.MILLISECONDS);
    }

    @SuppressWarnings("ReferenceEquality") // images share unchanged ACLs
    private void tick() {
        for (Tail tail : expiring) {
            if (tail.expire() && tails.remove(tail.id(), tail)) {
                reader.services().heap().release(user.principal(), TAIL_BYTES);
            }
        }
        expiring = idle;
        idle = new LinkedHashSet<>();
        Acls acls = reader.services().metadata().image().acls();
        if (acls != checkedAcls) {
            checkedAcls = acls;
            List.copyOf(subscriptions).forEach(Subscription::advance);
        }
        if (tails.isEmpty()) {
            reader.remove(this);
        } else {
            scheduleTick();
        }
    }
}
