package io.braid.simulation.views;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.ledger.Write;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;

/** Checks that a view shows each record at one offset, in the order of its partition, and to every reader. */
final class ViewOracle extends Actor {
    record Sighting(Write write, int partition, long offset, long timestamp) {}

    private final Map<Write, Sighting> byWrite = new HashMap<>();
    private final Map<Integer, NavigableMap<Long, Sighting>> byOffset = new HashMap<>();
    /** The view's offset for each offset of a source partition, per partition of the view. */
    private final Map<String, NavigableMap<Long, Long>> bySource = new HashMap<>();

    ViewOracle(Cluster cluster) {
        super(cluster);
    }

    /** Returns the records that any reader has received from a partition of the view. */
    NavigableMap<Long, Sighting> seen(int partition) {
        return byOffset.computeIfAbsent(partition, unused -> new TreeMap<>());
    }

    /** Checks a record, and advances the reader's position. */
    Sighting onRecord(ConsumerRecord<String, String> record, Map<Integer, Long> positions) {
        Write write = cluster.ledger.onRead(
                header(record, "braid.topic"),
                Integer.parseInt(header(record, "braid.partition")),
                Long.parseLong(header(record, "braid.offset")),
                record.value());
        Sighting now = new Sighting(write, record.partition(), record.offset(), record.timestamp());
        for (Sighting before :
                Arrays.asList(byWrite.put(write, now), seen(now.partition).put(now.offset, now))) {
            world.check(
                    before == null || before.equals(now),
                    "a view's offsets never change",
                    () -> now + " was " + before);
        }
        NavigableMap<Long, Long> source = bySource.computeIfAbsent(
                now.partition + " " + write.topic.name + " " + write.partition, unused -> new TreeMap<>());
        source.put(write.offset(), now.offset);
        Map.Entry<Long, Long> previous = source.lowerEntry(write.offset());
        long position = Objects.requireNonNullElse(positions.put(now.partition, now.offset + 1), now.offset);
        world.check(
                position <= now.offset && (previous == null || previous.getValue() < now.offset),
                "a view returns records once and in order",
                () -> now + " follows position " + position + " and the source's " + previous);
        checkSkipped(now.partition, Math.min(position, now.offset), now.offset, Long.MIN_VALUE);
        return now;
    }

    /** Checks that a range of offsets has no record with this timestamp or a later one. */
    void checkSkipped(int partition, long from, long to, long timestamp) {
        for (Sighting skipped : seen(partition).subMap(from, to).values()) {
            world.check(
                    skipped.timestamp < timestamp || !skipped.write.isOwed(),
                    "a view skips no record",
                    () -> skipped + " is before offset " + to);
        }
    }

    private String header(ConsumerRecord<String, String> record, String key) {
        Iterator<Header> headers = record.headers().headers(key).iterator();
        String value = new String(headers.next().value(), UTF_8);
        world.check(
                !headers.hasNext(),
                "a view's record has one source",
                () -> cluster.ledger.find(record.value()) + " repeats " + key);
        return value;
    }
}
