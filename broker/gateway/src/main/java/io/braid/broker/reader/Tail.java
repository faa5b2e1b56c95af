package io.braid.broker.reader;

import io.braid.broker.schema.Encoded;
import io.braid.image.TopicImage;
import io.braid.protocol.cursor.Position;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;

/**
 * One event loop's position in a shared partition. Each <em>live</em> reader has been offered all its records below
 * {@link #offset}, so the reader of a key advances without any work. Owned by the event loop.
 */
final class Tail {
    private static final long NOT_FOLLOWED = -1;

    private final Fanout fanout;
    private final TopicImage topic;
    private final PartitionId id;
    /** The readers of all records. Those of a key are registered once per topic, with the {@link Fanout}. */
    private final Set<Subscription> readers = new LinkedHashSet<>(2);

    private long offset = NOT_FOLLOWED;
    private int epoch = Position.NO_EPOCH;
    private int references;
    private int live;

    Tail(Fanout fanout, TopicImage topic, PartitionId id) {
        this.fanout = fanout;
        this.topic = topic;
        this.id = id;
    }

    Fanout fanout() {
        return fanout;
    }

    TopicImage topic() {
        return topic;
    }

    PartitionId id() {
        return id;
    }

    long offset() {
        return offset;
    }

    Position position() {
        return new Position(offset, epoch);
    }

    void add(Subscription reader) {
        references++;
        if (reader.key().isEmpty()) {
            readers.add(reader);
        }
    }

    void remove(Subscription reader) {
        references--;
        readers.remove(reader);
        reportIfIdle();
    }

    /** Follows the partition from the log's end, unless the tail already follows it. */
    void start(Position end) {
        if (offset == NOT_FOLLOWED) {
            offset = end.offset();
            epoch = end.epoch();
            fanout.fetch().follow(this, end);
        }
    }

    /** Makes a reader live, unless the tail has passed its position. Only a reader at the log's end starts a tail. */
    boolean tryJoin(Position position, boolean atEnd) {
        if (atEnd) {
            start(position);
        }
        // A reader that is ahead or has another epoch must have seen the end, because the log may lack its position.
        boolean same = position.offset() == offset && (!position.hasEpoch() || position.epoch() == epoch);
        boolean joins = offset != NOT_FOLLOWED && (same || (atEnd && hasNotPassed(position.offset())));
        live += joins ? 1 : 0;
        return joins;
    }

    private boolean hasNotPassed(long position) {
        return offset <= position;
    }

    void leave() {
        live--;
        reportIfIdle();
    }

    private void reportIfIdle() {
        if (live == 0) {
            fanout.onIdle(this);
        }
    }

    /** Stops following if no reader is live. Returns whether no reader refers to this tail. */
    boolean expire() {
        if (live == 0 && offset != NOT_FOLLOWED) {
            offset = NOT_FOLLOWED;
            fanout.fetch().unfollow(this);
        }
        return references == 0;
    }

    /** Makes all readers fetch for themselves, after the shared fetch has failed. */
    void onDropped() {
        List<Subscription> all = allReaders();
        all.forEach(reader -> reader.onGap(this, any -> true));
        expire();
        all.forEach(Subscription::advance);
    }

    /** Queues a page for its readers, and adds them to {@code affected}. */
    void publish(Page page, List<Subscription> affected) {
        if (offset == NOT_FOLLOWED || page.next() <= offset) {
            return;
        }
        Position next = page.nextPosition();
        if (page.from() > offset || next.epoch() != epoch) {
            for (Subscription reader : allReaders()) {
                reader.onGap(this, at -> at.offset() < page.from() || page.mayDivergeFrom(at));
                affected.add(reader);
            }
        }
        offer(readers, page, page.records(), affected);
        Map<ByteBuffer, Set<Subscription>> byKey = fanout.keyReaders(id.topicId());
        if (!byKey.isEmpty()) {
            publishByKey(page, byKey, affected);
        }
        offset = next.offset();
        epoch = next.epoch();
    }

    private void publishByKey(Page page, Map<ByteBuffer, Set<Subscription>> byKey, List<Subscription> affected) {
        if (!page.oversized().isEmpty()
                || page.passesLoss()
                || page.records().stream().anyMatch(Tail::hasEncodedKey)) {
            byKey.forEach((key, ofKey) -> offer(ofKey, page, candidates(page, key), affected));
            return;
        }
        Map<ByteBuffer, List<Record>> matches = new LinkedHashMap<>();
        for (Record record : page.records()) {
            ByteBuffer key = record.key();
            if (key != null && byKey.containsKey(key)) {
                matches.computeIfAbsent(key, any -> new ArrayList<>(1)).add(record);
            }
        }
        matches.forEach((key, records) -> offer(byKey.get(key), page, records, affected));
    }

    private void offer(Set<Subscription> to, Page page, List<Record> records, List<Subscription> affected) {
        Page shared = records.size() == page.records().size() ? page : page.select(page.from(), records);
        for (Subscription reader : to) {
            if (reader.offer(this, shared)) {
                affected.add(reader);
            }
        }
    }

    /** Returns the records that have a key, or that may have it once they are decoded with their schema. */
    static List<Record> candidates(Page page, ByteBuffer key) {
        return page.records().stream()
                .filter(record -> key.equals(record.key()) || hasEncodedKey(record))
                .toList();
    }

    private static boolean hasEncodedKey(Record record) {
        for (Header header : record.headers()) {
            if (header.key().equals(Encoded.KEY_HEADER)) {
                return true;
            }
        }
        return Encoded.of(record.key(), null).isPresent();
    }

    private List<Subscription> allReaders() {
        List<Subscription> all = new ArrayList<>(readers);
        fanout.keyReaders(id.topicId()).values().forEach(all::addAll);
        return all;
    }
}
