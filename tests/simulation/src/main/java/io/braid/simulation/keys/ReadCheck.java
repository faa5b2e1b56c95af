package io.braid.simulation.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.protocol.keys.KeyPage;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyRecord;
import io.braid.protocol.keys.KeyVersion;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Compares one page of a read by key with the model. Each omitted record needs its own reason, which the run counts. */
final class ReadCheck implements Runnable {
    private static final String COMPLETE = "a read by key omits no record";
    private static final String BOUNDS = "a read by key keeps its bounds";
    private static final String ORDER = "a read by key keeps the order";
    private static final String VERSION = "a version names the key's last record";

    /** A leader trusts its metadata for 1.5 s, and the controllers learn of commits late. */
    private static final long MAX_DEPOSED_US = 2_000_000;

    /**
     * One read, which may have several pages.
     *
     * @param initial the newest placement when the read started, unless the topic was deleted
     * @param placement the placement of the last round
     */
    record Read(
            KeyQuery query, Optional<KeyPlacement> initial, KeyPlacement placement, long startUs, long endUs, Lag lag) {
        /** Returns the placements that its rounds may have used. */
        Stream<KeyPlacement> placements() {
            return Stream.concat(Stream.of(placement), Stream.concat(initial.stream(), lag.placements().stream()));
        }
    }

    private final KeyedTopic topic;
    private final String key;
    private final Read read;
    private final KeyQuery query;
    private final KeyPage page;
    private final List<KeyedWrite> returned = new ArrayList<>();

    /** Reports the page's records to the model. */
    ReadCheck(KeyedTopic topic, String key, Read read, KeyPage page) {
        this.topic = topic;
        this.key = key;
        this.read = read;
        this.page = page;
        query = read.query;
        for (KeyRecord record : page.records()) {
            returned.add(topic.onSeen(key.getBytes(UTF_8), record));
        }
    }

    @Override
    public void run() {
        check(returned.size() <= query.maxRecords(), BOUNDS, () -> "too many records");
        Map<Integer, Partition> partitions = new HashMap<>();
        for (KeyedWrite write : topic.writes(key)) {
            if (write.offset >= 0 && isSelected(write.partition)) {
                partitions.computeIfAbsent(write.partition, Partition::new);
            }
        }
        for (KeyedWrite write : returned) {
            check(isSelected(write.partition), BOUNDS, () -> write + " is in another partition");
            partitions.get(write.partition).take(write);
            partitions.values().forEach(other -> other.checkMerge(write));
            topic.world.tally.count("key reads: records checked");
        }
        partitions.values().forEach(Partition::checkOmitted);
        check(
                !page.pending()
                        || !read.lag.deposed().isEmpty()
                        || topic.writes(key).stream().anyMatch(this::mayBeUndecided),
                "only an open transaction of the key ends its history",
                () -> "none was open");
        page.version().ifPresentOrElse(this::checkVersion, this::checkNoVersion);
        topic.world.tally.count("key reads: pages checked");
    }

    private boolean isSelected(int partition) {
        return query.partition() == KeyQuery.ALL_PARTITIONS || query.partition() == partition;
    }

    private boolean mayBeUndecided(KeyedWrite write) {
        return write.transaction != null && write.sentUs < read.endUs && write.decidedUs >= read.startUs;
    }

    private void checkVersion(KeyVersion version) {
        Optional<KeyPlacement> placement = read.placements()
                .filter(each -> each.hasHomes() && each.fingerprint() == version.fingerprint())
                .findFirst();
        check(placement.isPresent() && version.topicId().equals(topic.id), VERSION, () -> "it is undefined");
        Partition home = new Partition(placement.orElseThrow().home(key.getBytes(UTF_8)));
        check(
                version.offset() == KeyVersion.NO_RECORD
                        || home.all.stream()
                                .anyMatch(write -> write.offset == version.offset() && write.sentUs < read.endUs),
                VERSION,
                () -> "no committed record has its offset");
        // Otherwise, an append could depend on a record that its writer has not seen.
        check(query.backward() || version.offset() < home.next, VERSION, () -> "it is beyond the position");
        for (KeyedWrite write : home.all) {
            if (write.offset > version.offset() && write.isCommitted()) {
                check(
                        !returned.contains(write) && (write.visibleUs >= read.startUs || home.excuse(write) != null),
                        VERSION,
                        () -> write + " is later");
            }
        }
        topic.world.tally.count("key reads: versions checked");
    }

    private void checkNoVersion() {
        boolean fromEnd = query.position().isEmpty() && query.timestampMs() == KeyQuery.NO_TIME;
        check(
                !read.placements().allMatch(KeyPlacement::hasHomes)
                        || query.partition() != KeyQuery.ALL_PARTITIONS
                        || page.pending()
                        || page.next().trail().broken()
                        || (query.backward() ? !fromEnd || (page.more() && returned.isEmpty()) : page.more()),
                VERSION,
                () -> "it is missing");
    }

    private void check(boolean holds, String invariant, Supplier<String> problem) {
        topic.check(
                holds,
                invariant,
                () -> problem.get() + " in the read of '" + key + "' from "
                        + query.position().map(start -> start.offsets()) + ", " + read + ", which returned " + page
                        + " up to " + page.next().offsets());
    }

    /** The key's records in one partition. */
    private final class Partition {
        private final int index;

        /** The records that may be committed, in the direction of the read. */
        private final List<KeyedWrite> all = new ArrayList<>();

        private final Set<KeyedWrite> taken = new HashSet<>();
        private final long next;
        private final boolean exact;
        private long firstUndecided = Long.MAX_VALUE;

        // The read starts at an offset in this range, which has several only if it starts at a time.
        private long startLow;
        private long startHigh;

        /** The index in {@link #all} after the last record that was taken. */
        private int head;

        Partition(int index) {
            this.index = index;
            next = page.next().offsets().getOrDefault(index, 0L);
            exact = !topic.mayHaveUnknown(key, index);
            topic.located(key, index).stream()
                    .filter(KeyedWrite::mayBeCommitted)
                    .forEach(all::add);
            for (KeyedWrite write : topic.writes(key)) {
                if (mayBeUndecided(write) && (write.partition == index || write.mayBeIn(index))) {
                    firstUndecided = Math.min(firstUndecided, write.offset);
                }
            }
            startLow = query.position()
                    .map(start -> start.offsets().getOrDefault(index, 0L))
                    .orElse(query.backward() ? Long.MAX_VALUE : 0);
            startHigh = startLow;
            if (query.timestampMs() != KeyQuery.NO_TIME) {
                findTime(query.timestampMs());
            }
            if (query.backward()) {
                Collections.reverse(all);
            }
            while (head < all.size() && !mayBeInRange(all.get(head))) {
                head++;
            }
        }

        private void findTime(long timestampMs) {
            startLow = exact ? Long.MAX_VALUE : 0;
            startHigh = Long.MAX_VALUE;
            for (KeyedWrite write : all) {
                boolean late = write.timestampMs >= timestampMs;
                if (late || write.timestampMs < 0 || !isVisible(write)) {
                    startLow = Math.min(startLow, write.offset);
                }
                if (late && write.isCommitted() && !mayBeGone(write)) {
                    startHigh = write.offset;
                    return;
                }
            }
        }

        private boolean mayBeInRange(KeyedWrite write) {
            return query.backward() ? write.offset < startHigh : write.offset >= startLow;
        }

        private boolean isInRange(KeyedWrite write) {
            return query.backward() ? write.offset < startLow : write.offset >= startHigh;
        }

        private boolean isPassed(KeyedWrite write) {
            return query.backward() == (write.offset >= next);
        }

        /** Returns whether every round of the read must have seen the record, unless it was gone. */
        private boolean isVisible(KeyedWrite write) {
            return write.visibleUs < read.startUs && write.offset < firstUndecided && lagExcuse(write) == null;
        }

        private boolean mayBeGone(KeyedWrite write) {
            return topic.mayBeGone(write, read.startUs, read.endUs);
        }

        void take(KeyedWrite write) {
            check(mayBeInRange(write), BOUNDS, () -> write + " is before the start");
            check(isPassed(write), BOUNDS, () -> "the next page repeats " + write);
            check(
                    !topic.isDeleted(write, read.startUs) || read.lag.deposed().contains(index),
                    "deleted records stay deleted",
                    write::toString);
            int at = all.indexOf(write);
            check(at >= head, ORDER, () -> write + " is repeated, late or aborted");
            head = at + 1;
            taken.add(write);
        }

        /** Checks that a record of another partition does not overtake the next record of this one. */
        void checkMerge(KeyedWrite write) {
            if (write.partition == index || head == all.size() || !exact) {
                return;
            }
            KeyedWrite waiting = all.get(head);
            long difference = waiting.timestampMs == write.timestampMs
                    ? index - write.partition
                    : waiting.timestampMs - write.timestampMs;
            boolean overtaken = waiting.timestampMs >= 0 && query.backward() == (difference > 0);
            check(
                    !overtaken || !isInRange(waiting) || !isVisible(waiting) || mayBeGone(waiting),
                    ORDER,
                    () -> write + " overtakes " + waiting + " with timestamp " + waiting.timestampMs);
        }

        void checkOmitted() {
            long newestTaken =
                    taken.stream().mapToLong(write -> write.offset).max().orElse(-1);
            for (KeyedWrite write : all) {
                if (taken.contains(write) || !write.isCommitted()) {
                    continue;
                }
                if (!isInRange(write)) {
                    check(
                            query.position().isEmpty() || isPassed(write) || mayBeGone(write),
                            BOUNDS,
                            () -> "the position returns to " + write);
                } else if (isPassed(write) && (!query.backward() || write.offset < newestTaken)) {
                    // No later page has the record, so it does not matter when it was written.
                    require(write, mayBeGone(write) ? "retention or compaction" : null);
                } else if ((isPassed(write) || !page.more()) && write.visibleUs < read.startUs) {
                    require(write, excuse(write));
                }
            }
        }

        private void require(KeyedWrite write, String excuse) {
            check(excuse != null, COMPLETE, () -> write + " is missing");
            topic.world.tally.count("key reads: records omitted for " + excuse);
        }

        /** Returns why the read may end before a record that was committed earlier, or null. */
        private String excuse(KeyedWrite write) {
            if (page.pending() && write.offset >= firstUndecided) {
                return "an open transaction";
            }
            return mayBeGone(write) ? "retention or compaction" : lagExcuse(write);
        }

        private String lagExcuse(KeyedWrite write) {
            KeyPlacement placement = read.placement;
            boolean unread = index >= placement.partitionCount()
                    || (placement.isHomeComplete() && placement.home(key.getBytes(UTF_8)) != index);
            if (unread && read.lag.placements().contains(placement)) {
                return "an outdated placement";
            }
            boolean recent = read.startUs - write.visibleUs < MAX_DEPOSED_US;
            return recent && read.lag.deposed().contains(index) ? "a deposed leader" : null;
        }
    }
}
