package io.braid.broker.mqtt;

import io.braid.broker.handler.Futures;
import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.cursor.KeyTrail;
import io.braid.protocol.cursor.Position;
import io.braid.protocol.keys.KeyListQuery;
import io.braid.protocol.keys.KeyPage;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyRecord;
import io.braid.protocol.keys.KeyResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/**
 * Reads the records that a feed has missed, one page at a time. A device with a few names finds them through the key index,
 * however many other records the topic has. Owned by the connection's event loop.
 */
final class Backlog {
    private static final int MAX_NAMES = 64;
    private static final int MAX_LISTINGS = 8;
    private static final int MAX_INDEX_FAILURES = 3;

    /** The number of offsets up to which a scan is cheaper than a listing. */
    private static final int SHORT_GAP = 32;

    /** A scan continues while at least one of this many records matches. */
    private static final int SPARSE_RATIO = 16;

    private static final int PAGE_BYTES = 256 << 10;
    private static final int SHORT_PAGE_BYTES = 16 << 10;
    private static final int RECORDS_PER_NAME = 500;

    private final Feed feed;
    private final Hub hub;
    private final Connection connection;
    private final Worker worker;

    /** All names that can have a matching record below {@link #namesEnd}, or null. */
    private Set<String> names;

    private Position[] namesEnd;
    private boolean dense;
    private boolean unindexed;
    private boolean reading;
    private int indexFailures;
    private int lastPartition = -1;

    /** @param dense whether most records are expected to match */
    Backlog(Feed feed, boolean dense) {
        this.feed = feed;
        this.hub = feed.hub;
        this.connection = feed.connection;
        this.worker = connection.worker;
        this.dense = dense;
        this.unindexed = !worker.settings(hub.topic).keyIndex();
    }

    void read() {
        if (reading) {
            return;
        }
        reading = true;
        var unused = worker.inTurn(connection.access, this::step).whenComplete((progress, failure) -> {
            Rejection cause = failure == null ? null : Rejection.of(failure);
            if (cause != null
                    && (!cause.isTemporary()
                            || Errors.maybeUnwrapException(failure) instanceof CorruptRecordException)) {
                connection.close(cause);
            }
            reading = false;
            connection.subscriptions.onRead(cause == null && progress);
        });
    }

    /** Completes with false if the outbox had no room for the first record. */
    private CompletableFuture<Boolean> step() {
        int partition = feed.nextBehind(lastPartition + 1);
        if (partition < 0 || !connection.acceptsInput()) {
            return CompletableFuture.completedFuture(false);
        }
        lastPartition = partition;
        Feed.Cursor cursor = feed.cursor(partition);
        long from = cursor.next.offset();
        if (from < cursor.offlineBelow && feed.interests.stream().allMatch(interest -> interest.options.qos() == 0)) {
            feed.advanceTo(partition, Position.at(cursor.offlineBelow));
            return CompletableFuture.completedFuture(true);
        } else if (names != null && partition < namesEnd.length && from < namesEnd[partition].offset()) {
            return readNames(partition, cursor.next).exceptionally(this::onIndexFailure);
        }
        boolean exact = feed.interests.stream()
                .allMatch(interest -> interest.filter.prefix().isEmpty());
        boolean near = cursor.missedBelow - from <= SHORT_GAP;
        return dense
                        || unindexed
                        || (near && !exact)
                        || from >= hub.position(partition).offset()
                ? scan(partition, cursor.next, near ? SHORT_PAGE_BYTES : PAGE_BYTES)
                : findNames().exceptionally(this::onIndexFailure);
    }

    /** Outlasts a failover, after which all devices resume together. A scan then works without the index, or reports the cause. */
    private boolean onIndexFailure(Throwable cause) {
        return ++indexFailures > MAX_INDEX_FAILURES && giveUpIndex();
    }

    private boolean giveUpIndex() {
        unindexed = true;
        names = null;
        return true;
    }

    private CompletableFuture<Boolean> scan(int partition, Position from, int maxBytes) {
        return worker.services
                .reader()
                .read(hub.user, worker.loop, hub.topic, partition, from, maxBytes)
                .thenApply(page -> {
                    hub.countLosses(page);
                    List<Message> messages = new ArrayList<>();
                    for (Record record : page.records()) {
                        String name = Message.nameOf(record.key());
                        if (name != null && feed.matches(name)) {
                            messages.add(Message.of(
                                    hub.topic, partition, page.nextPosition().epoch(), name, record));
                        }
                    }
                    dense = messages.size() * SPARSE_RATIO > page.records().size();
                    return offer(partition, from, messages, page.nextPosition());
                });
    }

    private boolean offer(int partition, Position from, List<Message> messages, Position end) {
        Feed.Cursor cursor = feed.cursor(partition);
        if (!cursor.next.equals(from) || feed.interests.isEmpty()) { // the outbox has rewound or the feed was closed
            return true;
        }
        for (Message message : messages) {
            if (!feed.offerRead(message)) {
                return cursor.next.offset() > from.offset();
            }
        }
        feed.advanceTo(partition, end);
        return end.offset() != from.offset() || end.offset() >= cursor.missedBelow;
    }

    /** The listings follow the hub's position, so they have every name with a record below it. */
    private CompletableFuture<Boolean> findNames() {
        Position[] end =
                IntStream.range(0, hub.partitionCount()).mapToObj(hub::position).toArray(Position[]::new);
        Set<String> found = new TreeSet<>();
        Set<String> prefixes = new TreeSet<>();
        for (Feed.Interest interest : feed.interests) {
            interest.filter.exactName().ifPresent(found::add);
            interest.filter.prefix().ifPresent(prefixes::add);
        }
        if (prefixes.size() > MAX_LISTINGS || prefixes.contains("")) {
            return CompletableFuture.completedFuture(giveUpIndex());
        }
        return Futures.all(prefixes.stream()
                        .map(prefix -> worker.keys(hub.user)
                                .list(new KeyListQuery(
                                        hub.topic.name(),
                                        Worker.listable(prefix),
                                        Optional.empty(),
                                        MAX_NAMES + 1,
                                        false,
                                        PAGE_BYTES,
                                        true)))
                        .toList())
                .thenApply(lists -> {
                    lists.forEach(list -> list.keys().stream()
                            .map(listed -> Message.nameOf(ByteBuffer.wrap(listed.key())))
                            .filter(name -> name != null && feed.matches(name))
                            .forEach(found::add));
                    if (found.size() > MAX_NAMES
                            || lists.stream()
                                    .anyMatch(list ->
                                            list.partial() || list.next().isPresent())) {
                        return giveUpIndex();
                    }
                    found.removeIf(name -> !feed.matches(name));
                    names = found;
                    namesEnd = end;
                    return true;
                });
    }

    private CompletableFuture<Boolean> readNames(int partition, Position from) {
        KeyPlacement placement = hub.topic.keyPlacement();
        List<String> here = names.stream()
                .filter(name -> !placement.isHomeComplete() || placement.home(Utils.utf8(name)) == partition)
                .toList();
        Cursor start = new Cursor(
                hub.topic.id(),
                Map.of(partition, from.offset()),
                from.hasEpoch() ? Map.of(partition, from.epoch()) : Map.of(),
                KeyTrail.NONE);
        Position limit = namesEnd[partition];
        return Futures.all(here.stream()
                        .map(name -> worker.keys(hub.user)
                                .read(KeyQuery.history(hub.topic.name(), Utils.utf8(name), 1)
                                        .withLimits(RECORDS_PER_NAME, PAGE_BYTES / here.size())
                                        .inPartition(partition)
                                        .from(start))
                                .thenApply(KeyResult::page))
                        .toList())
                .thenApply(pages -> {
                    long end = limit.offset();
                    List<Message> messages = new ArrayList<>();
                    for (int i = 0; i < pages.size(); i++) {
                        KeyPage page = pages.get(i);
                        end = Math.min(
                                end,
                                page.more()
                                        ? page.next().offsets().getOrDefault(partition, 0L)
                                        : page.lastStableOffset());
                        if (page.truncated() || end <= from.offset()) {
                            return giveUpIndex();
                        }
                        for (KeyRecord record : page.records()) {
                            messages.add(Message.of(hub.topic, here.get(i), record));
                        }
                    }
                    worker.counters.overtaken.add(pages.stream().anyMatch(KeyPage::overtaken) ? 1 : 0);
                    Position reached = new Position(end, limit.epoch());
                    messages.removeIf(message -> message.source.offset() >= reached.offset());
                    messages.sort(Comparator.comparingLong(message -> message.source.offset()));
                    return offer(partition, from, messages, reached);
                });
    }
}
