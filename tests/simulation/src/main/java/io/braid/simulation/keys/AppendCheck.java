package io.braid.simulation.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks that a conditional append is linearizable. The offsets of the key's home give the order of all its writes, so a
 * stored batch must directly follow its expected version, and a conflict must name a version that was current meanwhile.
 */
final class AppendCheck implements Runnable {
    private static final String HOLDS = "a key's append condition holds";
    private static final String CONFLICT = "a conflict reports a current version";

    private final KeyedTopic topic;
    private final List<KeyedWrite> batch;
    private final String key;
    private final Optional<KeyVersion> expected;
    private final Map<Integer, Long> seen;
    private final Lag lag;
    private final long startUs;
    private final KeyPlacement before;
    private KeyPlacement after;
    private long endUs = KeyedWrite.NEVER;
    private Optional<KeyVersion> reported = Optional.empty();

    /**
     * @param expected empty if the key must not exist
     * @param seen the position up to which the writer has read the key
     */
    AppendCheck(KeyedTopic topic, List<KeyedWrite> batch, Optional<KeyVersion> expected, Map<Integer, Long> seen) {
        this.topic = topic;
        this.batch = batch;
        this.expected = expected;
        this.seen = seen;
        key = batch.get(0).key;
        lag = Lag.of(topic);
        startUs = topic.nowUs();
        before = topic.image().keyPlacement();
    }

    /** Records a success or a conflict. After any other result, the batch may be stored at any later time. */
    void onDecided(Optional<KeyVersion> version) {
        reported = version;
        endUs = topic.nowUs();
        after = topic.image().keyPlacement();
    }

    @Override
    public void run() {
        if (batch.get(0).rejected && endUs != KeyedWrite.NEVER) {
            checkConflict();
            topic.world.tally.count("key appends: conflicts checked");
            return;
        }
        for (int i = 0; i < batch.size(); i++) {
            if (batch.get(i).offset >= 0) {
                checkStored(batch.get(i).partition, batch.get(i).offset - i);
                topic.world.tally.count("key appends: successes checked");
                return;
            }
        }
    }

    private void checkStored(int home, long offset) {
        for (int i = 0; i < batch.size(); i++) {
            KeyedWrite write = batch.get(i);
            check(
                    write.offset < 0 || (write.partition == home && write.offset == offset + i),
                    HOLDS,
                    () -> "it is split");
        }
        check(
                expected.stream().allMatch(version -> version.topicId().equals(topic.id))
                        && reported.stream().allMatch(version -> version.offset() == offset + batch.size() - 1),
                HOLDS,
                () -> "a version is wrong");
        long version = expected.map(KeyVersion::offset).orElse(KeyVersion.NO_RECORD);
        List<KeyedWrite> earlier = topic.located(key, home).stream()
                .filter(write -> write.offset < offset)
                .toList();
        checkLast(
                version,
                earlier,
                earlier.stream().filter(KeyedWrite::isCommitted).toList(),
                HOLDS);
        for (KeyedWrite write : topic.writes(key)) {
            if (write.partition != home
                    && write.visibleUs < startUs
                    && write.offset >= seen.getOrDefault(write.partition, 0L)
                    && !topic.mayBeGone(write, 0, endUs)) {
                // The home's leader has not yet learned that other partitions accept the key.
                check(
                        lag.placements().stream()
                                .anyMatch(old -> old.hasHomes()
                                        && expected.stream().allMatch(one -> one.fingerprint() == old.fingerprint())),
                        HOLDS,
                        () -> "its writer has not seen " + write);
                topic.world.tally.count("key appends: records ignored for an outdated placement");
            }
        }
    }

    /** Checks that a version is one of the candidates, and that no committed record is later. */
    private void checkLast(long version, List<KeyedWrite> candidates, List<KeyedWrite> committed, String invariant) {
        check(
                version == KeyVersion.NO_RECORD
                        || candidates.stream().anyMatch(write -> write.offset == version && write.mayBeCommitted()),
                invariant,
                () -> "no committed record has the offset " + version);
        if (!committed.isEmpty()) {
            KeyedWrite last = committed.get(committed.size() - 1);
            check(
                    last.offset <= version
                            || (version == KeyVersion.NO_RECORD
                                    && candidates.stream()
                                            .anyMatch(write -> write.offset >= last.offset
                                                    && write.mayBeCommitted()
                                                    && topic.mayVanish(write, endUs))),
                    invariant,
                    () -> last + " is later than the offset " + version);
        }
    }

    private void checkConflict() {
        if (expected.isEmpty()) {
            check(
                    topic.writes(key).stream().anyMatch(write -> write.mayBeCommitted() && write.sentUs < endUs),
                    CONFLICT,
                    () -> "the key never existed");
        } else if (reported.isEmpty()) {
            check(
                    !expected.get().topicId().equals(topic.id) || expected.get().fingerprint() != after.fingerprint(),
                    CONFLICT,
                    () -> "the placement is still " + after);
        } else {
            check(!reported.equals(expected), CONFLICT, () -> "it is the expected version");
            for (KeyPlacement placement : List.of(before, after)) {
                if (placement.fingerprint() == reported.get().fingerprint()) {
                    checkCurrent(placement.home(key.getBytes(UTF_8)));
                }
            }
        }
    }

    private void checkCurrent(int home) {
        List<KeyedWrite> sent = topic.located(key, home).stream()
                .filter(write -> write.sentUs < endUs)
                .toList();
        List<KeyedWrite> visible = sent.stream()
                .filter(write -> write.visibleUs < startUs && !lag.deposed().contains(home))
                .toList();
        long version = reported.orElseThrow().offset();
        if (!topic.mayHaveUnknown(key, home) || sent.stream().anyMatch(write -> write.offset == version)) {
            checkLast(version, sent, visible, CONFLICT);
        }
    }

    private void check(boolean holds, String invariant, Supplier<String> problem) {
        topic.check(
                holds,
                invariant,
                () -> problem.get() + ", for the append of " + batch + " to '" + key + "', which expected " + expected
                        + " after reading " + seen + " and got " + reported + " at " + endUs + " us; " + lag);
    }
}
