package io.braid.simulation.keys;

import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyRecord;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.World;
import io.braid.simulation.keys.KeyedWrite.Transaction;
import io.braid.simulation.ledger.Write.Decision;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.header.Header;

/** The model of one topic: its records by key, the deletions that were permitted, and the operations to check. */
final class KeyedTopic {
    final Cluster cluster;
    final World world;
    final String name;
    final Uuid id;
    final boolean compacted;

    /** Whether all writes go through {@link #newWrite}. Otherwise, scans define the records. */
    final boolean owned;

    /** The checks that wait for the last scan. */
    final List<Runnable> checks = new ArrayList<>();

    /** The number of writers whose operation has not ended. */
    int writers;

    boolean writable = true;

    private final Map<String, List<KeyedWrite>> byKey = new TreeMap<>();
    private final Map<String, KeyedWrite> byId = new HashMap<>();
    private final Map<List<Number>, KeyedWrite> byLocation = new HashMap<>();
    private final List<LogStart> permittedStarts = new ArrayList<>();
    private final List<LogStart> confirmedStarts = new ArrayList<>();
    private Kept kept = new Kept(Set.of(), 0, 0);

    private record LogStart(int partition, long offset, long sinceUs) {}

    /** Records that the leaders had throughout a period. */
    record Kept(Set<KeyedWrite> writes, long fromUs, long untilUs) {}

    KeyedTopic(Cluster cluster, TopicImage topic, boolean owned) {
        this.cluster = cluster;
        this.owned = owned;
        world = cluster.world;
        name = topic.name();
        id = topic.id();
        compacted = cluster.image()
                .settings(topic)
                .getOrDefault("cleanup.policy", "")
                .contains("compact");
    }

    long nowUs() {
        return world.timeline.nowUs();
    }

    TopicImage image() {
        return cluster.image().topic(id).orElseThrow();
    }

    boolean indexesGroups() {
        return cluster.image()
                .settings(image())
                .getOrDefault(TopicImage.KEY_INDEX_HEADERS, "")
                .contains(KeyedWrite.GROUP);
    }

    List<String> keys() {
        return List.copyOf(byKey.keySet());
    }

    List<KeyedWrite> writes(String key) {
        return byKey.getOrDefault(key, List.of());
    }

    /** Returns the key's records with a known offset in a partition, in order, including aborted ones. */
    List<KeyedWrite> located(String key, int partition) {
        return writes(key).stream()
                .filter(write -> write.partition == partition && write.offset >= 0)
                .sorted(Comparator.comparingLong(write -> write.offset))
                .toList();
    }

    List<KeyedWrite> writes() {
        return byKey.values().stream().flatMap(List::stream).toList();
    }

    KeyedWrite newWrite(String key, String value, Transaction transaction) {
        return add(new KeyedWrite(id + "-" + byId.size(), key, value, nowUs(), transaction));
    }

    private KeyedWrite add(KeyedWrite write) {
        byKey.computeIfAbsent(write.key, unused -> new ArrayList<>()).add(write);
        byId.put(write.id, write);
        return write;
    }

    void onAcknowledged(KeyedWrite write, int partition, long offset) {
        if (offset >= 0) {
            locate(write, partition, offset);
            write.visibleUs = Math.min(write.visibleUs, write.transaction == null ? nowUs() : KeyedWrite.NEVER);
        }
    }

    private void locate(KeyedWrite write, int partition, long offset) {
        check(
                write.offset < 0 || (write.partition == partition && write.offset == offset),
                "a record is stored once",
                () -> write + " is also at " + partition + "@" + offset);
        write.partition = partition;
        write.offset = offset;
        check(!write.rejected, "a rejected record is not stored", write::toString);
        KeyedWrite other = byLocation.put(List.of(partition, offset), write);
        check(
                other == null || other.equals(write),
                "committed records never change",
                () -> write + " replaced " + other);
    }

    /** A record that a scan or a read by key has returned. */
    record Sighting(String key, int partition, long offset, long timestampMs, String value, Iterable<Header> headers) {}

    /** Checks a record of a {@code read_committed} scan, and returns its write. */
    KeyedWrite onScanned(Sighting seen) {
        if (!owned && !byId.containsKey(idOf(seen))) {
            add(new KeyedWrite(idOf(seen), seen.key, seen.value, 0, null));
        }
        return onSeen(seen);
    }

    /** Checks a record that a history or a listing returned, and returns its write. */
    KeyedWrite onSeen(byte[] key, KeyRecord record) {
        return onSeen(sighting(key, record));
    }

    /** Like {@link #onSeen}, for a read that can pass an undecided record of the same key with another header. */
    KeyedWrite onSeenByHeader(KeyRecord record) {
        return identify(sighting(record.key(), record));
    }

    private static Sighting sighting(byte[] key, KeyRecord record) {
        String value = record.value() == null ? null : new String(record.value(), StandardCharsets.UTF_8);
        return new Sighting(
                new String(key, StandardCharsets.UTF_8),
                record.partition(),
                record.offset(),
                record.timestampMs(),
                value,
                record.headers());
    }

    /** Checks a record that a reader received, and returns its write. */
    KeyedWrite onSeen(Sighting seen) {
        KeyedWrite write = identify(seen);
        for (KeyedWrite earlier : writes(write.key)) {
            if (earlier.partition == write.partition && earlier.offset >= 0 && earlier.offset <= write.offset) {
                earlier.decidedUs = Math.min(earlier.decidedUs, nowUs());
            }
        }
        return write;
    }

    private KeyedWrite identify(Sighting seen) {
        KeyedWrite write = byId.get(idOf(seen));
        check(
                write != null
                        && write.key.equals(seen.key)
                        && Objects.equals(write.value, seen.value)
                        && (write.timestampMs < 0 || write.timestampMs == seen.timestampMs),
                "a read returns intact records of its key",
                () -> seen + " is not " + write);
        locate(write, seen.partition, seen.offset);
        write.timestampMs = seen.timestampMs;
        write.visibleUs = Math.min(write.visibleUs, nowUs());
        if (write.transaction != null && write.transaction.decision == Decision.UNKNOWN) {
            write.transaction.decision = Decision.COMMITTED;
        }
        check(write.isCommitted(), "a read returns only committed records", write::toString);
        return write;
    }

    private String idOf(Sighting seen) {
        for (Header header : seen.headers) {
            if (owned && header.key().equals(KeyedWrite.ID)) {
                return new String(header.value(), StandardCharsets.UTF_8);
            }
        }
        return seen.partition + "@" + seen.offset;
    }

    /** Permits the deletion of the records below an offset, from a time on. */
    void permitLogStart(int partition, long offset, long sinceUs) {
        permittedStarts.add(new LogStart(partition, offset, sinceUs));
    }

    void confirmLogStart(int partition, long offset) {
        confirmedStarts.add(new LogStart(partition, offset, nowUs()));
    }

    void onKept(Kept period) {
        kept = period;
    }

    /** Returns whether a client knew at a time that the record is deleted. */
    boolean isDeleted(KeyedWrite write, long atUs) {
        return covers(confirmedStarts, write, atUs);
    }

    private static boolean covers(List<LogStart> starts, KeyedWrite write, long atUs) {
        return starts.stream()
                .anyMatch(start ->
                        start.partition == write.partition && write.offset < start.offset && start.sinceUs < atUs);
    }

    /** Returns whether the record may be gone at a time, even if it is the last of its key. */
    boolean mayVanish(KeyedWrite write, long atUs) {
        return covers(permittedStarts, write, atUs)
                || (compacted
                        && (write.value == null
                                || writes(write.key).stream()
                                        .anyMatch(other -> other.value == null
                                                && other.offset < 0
                                                && mayReplace(other, write, atUs))));
    }

    /** Returns whether the record may be gone at some time in a period. */
    boolean mayBeGone(KeyedWrite write, long fromUs, long untilUs) {
        if (kept.writes.contains(write) && kept.fromUs <= fromUs && untilUs <= kept.untilUs) {
            return false;
        }
        return mayVanish(write, untilUs)
                || (compacted && writes(write.key).stream().anyMatch(other -> mayReplace(other, write, untilUs)));
    }

    private boolean mayReplace(KeyedWrite other, KeyedWrite write, long atUs) {
        if (!other.mayBeCommitted() || other.sentUs >= atUs) {
            return false;
        }
        if (other.offset >= 0) {
            return other.partition == write.partition && other.offset > write.offset;
        }
        // The last scan would have found a stored record, unless that is gone too.
        return other.mayBeIn(write.partition)
                && other.failedUs > write.sentUs
                && (other.value == null
                        || covers(permittedStarts, write, KeyedWrite.NEVER)
                        || writes(write.key).stream()
                                .anyMatch(later -> later.partition == write.partition && later.offset > write.offset));
    }

    /** Returns whether a partition may have had a committed record of the key that no client ever located. */
    boolean mayHaveUnknown(String key, int partition) {
        return (compacted || !permittedStarts.isEmpty())
                && writes(key).stream().anyMatch(write -> write.mayBeIn(partition) && write.mayBeCommitted());
    }

    void check(boolean holds, String invariant, Supplier<String> detail) {
        world.check(holds, invariant, () -> "topic " + name + " (" + id + "): " + detail.get());
    }
}
