package io.braid.simulation.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.protocol.keys.KeyList;
import io.braid.protocol.keys.KeyListPosition;
import io.braid.protocol.keys.KeyListQuery;
import io.braid.protocol.keys.KeyPage;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyRecord;
import io.braid.protocol.keys.KeyResult;
import io.braid.protocol.keys.ReadKeysResponse.ListedKey;
import io.braid.simulation.SeededRandom;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Lists keys and reads by header to the end, and checks the results against the model. Each returned record must be committed
 * and intact, and only a concurrent change may hide one. Used by one process.
 */
record IndexReads(KeyClient client, SeededRandom random) {
    private static final String LISTS = "a listing equals a scan";
    private static final String FINDS = "a read by header equals a scan";

    /** The time and the outdated metadata of all requests of a read. */
    private static final class Period {
        final KeyedTopic topic;
        final long startUs;
        long endUs;
        private boolean lagged;

        Period(KeyedTopic topic) {
            this.topic = topic;
            startUs = topic.nowUs();
            extend();
        }

        void extend() {
            Lag lag = Lag.of(topic);
            lagged |= !lag.deposed().isEmpty() || !lag.placements().isEmpty();
            endUs = topic.nowUs();
        }

        boolean follows(KeyedWrite write) {
            return !lagged && write.isCommitted() && write.visibleUs < startUs;
        }

        boolean mayBeUndecided(KeyedWrite write) {
            return write.transaction != null && write.sentUs < endUs && write.decidedUs >= startUs;
        }
    }

    /** Returns the latest record of each key with a prefix, or empty if a request failed. */
    Optional<Map<String, KeyedWrite>> list(KeyedTopic topic, String prefix) throws InterruptedException {
        Period period = new Period(topic);
        Map<String, KeyedWrite> found = new TreeMap<>();
        byte[] last = null;
        boolean partial = false;
        Optional<KeyListPosition> after = Optional.empty();
        do {
            int limit = random.pick(List.of(7, 50, 1_000));
            int maxBytes = random.oneIn(4) ? 2_000 : KeyQuery.DEFAULT_MAX_BYTES;
            Optional<KeyList> page = client.list(
                    topic, new KeyListQuery(topic.name, prefix.getBytes(UTF_8), after, limit, true, maxBytes));
            if (page.isEmpty() || !page.get().topicId().equals(topic.id)) {
                return Optional.empty();
            }
            for (ListedKey listed : page.get().keys()) {
                KeyedWrite write = topic.onSeen(listed.key(), listed.latest());
                boolean ascends = last == null || Arrays.compareUnsigned(last, listed.key()) < 0;
                topic.check(
                        ascends && write.key.startsWith(prefix) && write.value != null,
                        LISTS,
                        () -> write + " is misplaced, repeated or a tombstone");
                found.put(write.key, write);
                last = listed.key();
            }
            period.extend();
            partial |= page.get().partial();
            after = page.get().next();
        } while (after.isPresent());
        if (!partial) {
            topic.checks.add(() -> topic.keys().stream()
                    .filter(key -> key.startsWith(prefix))
                    .forEach(key -> checkListed(period, key, found.get(key))));
        }
        return Optional.of(found);
    }

    /** @param latest null if the key was not listed */
    private static void checkListed(Period period, String key, KeyedWrite latest) {
        KeyedTopic topic = period.topic;
        List<KeyedWrite> writes = topic.writes(key);
        if (writes.stream().anyMatch(period::mayBeUndecided)) {
            return;
        }
        for (KeyedWrite write : writes) {
            if (!period.follows(write) || topic.mayVanish(write, period.endUs)) {
                continue;
            }
            boolean holds = latest != null
                    ? latest.partition != write.partition || latest.offset >= write.offset
                    : writes.stream()
                            .anyMatch(other -> other.value == null
                                    && other.mayBeCommitted()
                                    && other.sentUs < period.endUs
                                    && (other.partition != write.partition
                                            || other.offset < 0
                                            || other.offset >= write.offset));
            topic.check(holds, LISTS, () -> "key '" + key + "' has " + write + ", but is listed with " + latest);
        }
        topic.world.tally.count("key reads: listed keys checked");
    }

    /** Returns the records of a {@link KeyedWrite#group}, or empty if a request failed. */
    Optional<Set<KeyedWrite>> byHeader(KeyedTopic topic, String group) throws InterruptedException {
        Period period = new Period(topic);
        Set<KeyedWrite> found = new HashSet<>();
        Map<Integer, Long> passed = new HashMap<>();
        KeyQuery query = KeyQuery.history(topic.name, group.getBytes(UTF_8), random.pick(List.of(20, 1_000)))
                .ofHeader(KeyedWrite.GROUP)
                .backward(random.nextBoolean());
        boolean pending = false;
        for (boolean more = true; more; ) {
            Optional<KeyPage> page = client.readUnchecked(topic, query).map(KeyResult::page);
            if (page.isEmpty() || !page.get().next().topicId().equals(topic.id)) {
                return Optional.empty();
            }
            for (KeyRecord record : page.get().records()) {
                KeyedWrite write = topic.onSeenByHeader(record);
                Long previous = passed.put(write.partition, write.offset);
                topic.check(
                        write.group().equals(group)
                                && found.add(write)
                                && (previous == null || query.backward() == (write.offset < previous)),
                        FINDS,
                        () -> write + " is foreign, repeated or out of order");
            }
            period.extend();
            pending |= page.get().pending();
            more = page.get().more();
            query = query.from(page.get().next());
        }
        if (!pending) {
            topic.checks.add(() -> checkFound(period, group, found));
        }
        return Optional.of(found);
    }

    private static void checkFound(Period period, String group, Set<KeyedWrite> found) {
        KeyedTopic topic = period.topic;
        for (KeyedWrite write : topic.writes()) {
            if (write.group().equals(group) && period.follows(write)) {
                topic.check(
                        found.contains(write)
                                ? !topic.isDeleted(write, period.startUs)
                                : topic.mayBeGone(write, period.startUs, period.endUs),
                        FINDS,
                        () -> write + (found.contains(write) ? " is deleted" : " is missing") + " in the read at "
                                + period.startUs + " us");
                topic.world.tally.count("key reads: records checked by header");
            }
        }
    }

    /** Reads a topic without writers until that succeeds. Returns a check that requires the exact result of a scan that has not changed. */
    BiConsumer<Set<KeyedWrite>, Set<KeyedWrite>> audit(KeyedTopic topic) throws InterruptedException {
        Map<String, KeyedWrite> listed = eventually(() -> list(topic, ""));
        String group = random.pick(KeyedWrite.GROUPS);
        Set<KeyedWrite> found =
                topic.owned && topic.indexesGroups() ? eventually(() -> byHeader(topic, group)) : Set.of();
        return (before, after) -> {
            for (String key : topic.keys()) {
                List<KeyedWrite> stored =
                        topic.writes(key).stream().filter(before::contains).toList();
                if (stored.equals(
                        topic.writes(key).stream().filter(after::contains).toList())) {
                    KeyedWrite expected =
                            latest(stored).filter(write -> write.value != null).orElse(null);
                    topic.check(
                            Objects.equals(expected, listed.get(key)),
                            LISTS,
                            () -> "key '" + key + "' is listed with " + listed.get(key) + " instead of " + expected);
                }
            }
            topic.check(before.containsAll(found), FINDS, () -> "a record of " + found + " is not in the log");
        };
    }

    private static Optional<KeyedWrite> latest(List<KeyedWrite> stored) {
        Map<Integer, KeyedWrite> last = new HashMap<>();
        stored.forEach(
                write -> last.merge(write.partition, write, (one, other) -> one.offset > other.offset ? one : other));
        return last.values().stream()
                .max(Comparator.<KeyedWrite>comparingLong(write -> write.timestampMs)
                        .thenComparingInt(write -> write.partition));
    }

    private interface Attempt<T> {
        Optional<T> run() throws InterruptedException;
    }

    private static <T> T eventually(Attempt<T> attempt) throws InterruptedException {
        Optional<T> result = attempt.run();
        for (; result.isEmpty(); result = attempt.run()) {
            Thread.sleep(100);
        }
        return result.get();
    }
}
