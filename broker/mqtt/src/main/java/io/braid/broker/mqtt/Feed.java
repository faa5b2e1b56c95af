package io.braid.broker.mqtt;

import io.braid.protocol.cursor.Position;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * One session's position in a topic. Owned by the connection's event loop.
 *
 * <p>In each partition, a feed is <em>live</em> or <em>behind</em>. A live feed queues the records that its hub offers, and otherwise
 * advances with the hub. A feed falls behind if its outbox is full. It then only notes the last record that it has missed, and is
 * live again once its {@link Backlog} has read that far.
 */
final class Feed {
    /** The estimated heap of a feed and of an interest, for each partition. */
    static final int PARTITION_BYTES = 64;

    /** One subscription in this feed. */
    static final class Interest {
        final Feed feed;
        final TopicFilter filter;
        final RouteHistory routes;
        FilterOptions options;

        /** The first offset in each partition. Later partitions start at 0. */
        final long[] starts;

        private Interest(Feed feed, TopicFilter filter, RouteHistory routes, FilterOptions options, long[] starts) {
            this.feed = feed;
            this.filter = filter;
            this.routes = routes;
            this.options = options;
            this.starts = starts;
        }

        /** Adds this subscription to the feed's next delivery, unless it excludes the matching message. */
        void collect(Message message) {
            int partition = message.source.partition();
            if ((partition >= starts.length || message.source.offset() >= starts[partition])
                    && routes.leadsTo(message.name, message.source.topic())
                    && !(options.noLocal() && message.isFrom(feed.connection))) {
                feed.collected = (feed.collected == null ? new Delivery(message) : feed.collected).matching(options);
            }
        }
    }

    /** The state in one partition. */
    static final class Cursor {
        /** The records below it are queued or finished. */
        Position next = Position.at(0);

        /** The end of the matching records that the hub has passed while the feed was behind. */
        long missedBelow;

        /** The end of the records from the time without a connection, when QoS 0 is not delivered. */
        long offlineBelow;
    }

    final Connection connection;
    final Hub hub;
    final List<Interest> interests = new ArrayList<>(1);
    private final List<Cursor> cursors = new ArrayList<>(1);
    private final BitSet behind = new BitSet(0);
    private Delivery collected;

    /** Null while the feed is live in all partitions. */
    private Backlog backlog;

    Feed(Connection connection, Hub hub) {
        this.connection = connection;
        this.hub = hub;
        hub.add(this);
    }

    Cursor cursor(int partition) {
        while (cursors.size() <= partition) {
            cursors.add(new Cursor());
        }
        return cursors.get(partition);
    }

    /** Continues at a stored position. The hub must have synced. All records of a topic that was created since are new. */
    void resume(StoredFeed stored) {
        boolean same = MqttTopics.isSame(hub.topic, stored.topicId());
        boolean copied = !stored.topicId().equals(hub.topic.id()); // a copy has its own epochs
        if (!copied && stored.offsets().size() > hub.partitionCount()) {
            throw Reason.BUSY.because(
                    "this broker does not know all partitions of " + hub.topic.name() + " yet; retry");
        }
        for (int partition = 0; partition < hub.partitionCount(); partition++) {
            Cursor cursor = cursor(partition);
            if (same && partition < stored.offsets().size()) {
                cursor.next = new Position(
                        stored.offsets().get(partition),
                        copied ? Position.NO_EPOCH : stored.epochs().get(partition));
            }
            cursor.offlineBelow = hub.position(partition).offset();
            if (!cursor.next.equals(hub.position(partition))) {
                fallBehind(partition, cursor.next, cursor.offlineBelow, false);
            }
        }
    }

    Interest add(TopicFilter filter, RouteHistory routes, FilterOptions options, long[] starts) {
        Interest interest = new Interest(this, filter, routes, options, starts);
        interests.add(interest);
        hub.add(interest);
        return interest;
    }

    void remove(Interest interest) {
        interests.remove(interest);
        hub.remove(interest);
    }

    void close() {
        interests.forEach(hub::remove);
        interests.clear();
        hub.remove(this);
        behind.clear();
        backlog = null;
    }

    /** Returns the position in each partition at which another connection would continue. */
    StoredFeed snapshot() {
        Position[] positions = new Position[hub.partitionCount()];
        for (int partition = 0; partition < positions.length; partition++) {
            Position own = cursor(partition).next;
            Position shared = hub.position(partition);
            positions[partition] = behind.get(partition) || own.offset() > shared.offset() ? own : shared;
        }
        for (Delivery queued : connection.outbox.queuedBackward()) {
            if (queued.feed == this) {
                positions[queued.source.partition()] = before(queued.message);
            }
        }
        return new StoredFeed(
                hub.topic.id(),
                Stream.of(positions).map(Position::offset).toList(),
                Stream.of(positions).map(Position::epoch).toList());
    }

    private static Position before(Message message) {
        return new Position(message.source.offset(), message.source.epoch());
    }

    /** Handles the record of the hub that the interests have collected. Further calls for that record do nothing. */
    void offerLive() {
        if (collected == null) {
            return;
        }
        Message message = collected.message;
        int partition = message.source.partition();
        Cursor cursor = cursor(partition);
        long offset = message.source.offset();
        if (offset >= cursor.next.offset()) {
            if (behind.get(partition)) {
                cursor.missedBelow = Math.max(cursor.missedBelow, offset + 1);
            } else if (!queueCollected(message)) {
                fallBehind(partition, before(message), offset + 1, !connection.outbox.isEmpty());
            }
        }
        collected = null;
    }

    /** Handles a record that the backlog has read. Returns false if the feed must read it again later. */
    boolean offerRead(Message message) {
        for (Interest interest : interests) {
            if (interest.filter.matches(message.name)) {
                interest.collect(message);
            }
        }
        boolean passed = queueCollected(message);
        collected = null;
        if (!passed) {
            cursor(message.source.partition()).next = before(message);
        }
        return passed;
    }

    boolean matches(String name) {
        return interests.stream()
                .anyMatch(interest -> interest.filter.matches(name) && interest.routes.leadsTo(name, hub.topic.name()));
    }

    boolean isBehind() {
        return backlog != null;
    }

    /** Returns whether the feed still has offline messages from former routes, which precede those of the current ones. */
    boolean isDraining() {
        return behind.stream().mapToObj(this::cursor).anyMatch(cursor -> cursor.next.offset() < cursor.offlineBelow)
                && interests.stream().anyMatch(interest -> interest.routes.isFormer(hub.topic.name()));
    }

    private boolean queueCollected(Message message) {
        Cursor cursor = cursor(message.source.partition());
        long offset = message.source.offset();
        if (collected != null
                && (collected.qos > 0 || offset >= cursor.offlineBelow)
                && connection.access.coversName(message.name)) {
            collected.feed = this;
            if (connection.subscriptions.holds(this) || !connection.outbox.offer(collected)) {
                return false;
            }
        }
        cursor.next = new Position(offset + 1, message.source.epoch());
        return true;
    }

    /** Takes back the last queued message of its partition. */
    void rewind(Message message) {
        int partition = message.source.partition();
        if (!interests.isEmpty()) {
            fallBehind(partition, before(message), cursor(partition).next.offset(), false);
        }
    }

    private void fallBehind(int partition, Position from, long missedBelow, boolean dense) {
        Cursor cursor = cursor(partition);
        cursor.next = from;
        cursor.missedBelow = Math.max(cursor.missedBelow, missedBelow);
        behind.set(partition);
        backlog = backlog == null ? new Backlog(this, dense) : backlog;
        connection.wake();
    }

    /** Notes that the backlog has offered all matching records below a position. */
    void advanceTo(int partition, Position reached) {
        Cursor cursor = cursor(partition);
        cursor.next = reached;
        behind.set(partition, reached.offset() < cursor.missedBelow);
        backlog = behind.isEmpty() ? null : backlog;
    }

    /** Returns the first partition from an index on in which the feed is behind, and wraps around. */
    int nextBehind(int from) {
        return behind.nextSetBit(from) >= 0 ? behind.nextSetBit(from) : behind.nextSetBit(0);
    }

    /** Starts the next read if the feed is behind. */
    void read() {
        if (backlog != null) {
            backlog.read();
        }
    }
}
