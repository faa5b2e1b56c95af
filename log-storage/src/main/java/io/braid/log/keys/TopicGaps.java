package io.braid.log.keys;

import io.braid.log.state.RunStore;
import io.braid.log.state.StateBudget;
import io.braid.log.state.StateKey;
import io.braid.log.state.StateReader;
import io.braid.log.state.StateRuns;
import io.braid.log.state.StateSource;
import io.braid.log.state.StateValue;
import io.braid.log.table.TableReader;
import io.braid.log.table.TableSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;

/**
 * The topics of which the index may lack records: those that were in the log before the index, and those whose records
 * were skipped or dropped. Every other topic is complete, so a new topic needs no build, and no history of the settings is
 * needed. No header is complete without a build, so the set also has the topics with indexed headers. It is stored in state
 * runs, as a {@link Coverage} under the key (topic id, 0, 1).
 *
 * <p>Guarded by the lock of {@link OpenIndex}, except for {@link #proof}.
 */
final class TopicGaps {
    static final Comparator<Uuid> ID_ORDER = Comparator.comparing(Uuid::getMostSignificantBits, Long::compareUnsigned)
            .thenComparing(Uuid::getLeastSignificantBits, Long::compareUnsigned);

    /** The size of each cache that has an entry per topic. */
    static final int MAX_CACHED_TOPICS = 1024;

    /** The right to close a gap by reading the topic up to at least an LSN. A new gap in the topic revokes it. */
    record Claim(Uuid topic, long lsn, Set<String> headers, Coverage missing) {}

    private final RunStore store;
    private final StateBudget budget;

    /** An empty value removes its topic from the set. */
    private final TreeMap<Uuid, Optional<Coverage>> changes = new TreeMap<>(ID_ORDER);

    private final Map<Uuid, Claim> claims = new HashMap<>();
    private final Map<Uuid, Coverage> complete = new ConcurrentHashMap<>();

    /** Topics that were built without the records of lost segments. Their gaps stay stored, because a repair can return those records. */
    private final Map<Uuid, Coverage> provisional = new ConcurrentHashMap<>();

    private StateRuns runs;
    private final AtomicLong added = new AtomicLong();
    private final AtomicLong expected = new AtomicLong();

    TopicGaps(StateRuns runs, RunStore store, StateBudget budget) {
        this.runs = runs;
        this.store = store;
        this.budget = budget;
    }

    /** Writes a set with every topic of the tables. */
    static StateRuns ofAll(TableSnapshot tables, RunStore store, StateBudget budget) throws IOException {
        if (tables.size() == 0) {
            return StateRuns.NONE;
        }
        try (TableReader reader = tables.reader()) {
            Uuid[] last = {null};
            return StateRuns.write(
                    store,
                    budget,
                    out -> reader.forEach(state -> {
                        if (!state.topicId().equals(last[0])) {
                            last[0] = state.topicId();
                            out.add(keyOf(last[0]), new StateValue());
                        }
                        return true;
                    }));
        }
    }

    private static StateKey keyOf(Uuid topic) {
        return new StateKey().set(topic.getMostSignificantBits(), topic.getLeastSignificantBits(), 0, 1);
    }

    private Optional<Coverage> stored(Uuid topic) throws IOException {
        if (changes.containsKey(topic)) {
            return changes.get(topic);
        }
        try (StateReader reader = runs.lookups()) {
            return Optional.ofNullable(reader.get(keyOf(topic))).map(Coverage::decode);
        }
    }

    /** Returns the parts of a topic that lookups may use. */
    Coverage coverage(Uuid topic) throws IOException {
        Coverage known = provisional.get(topic);
        return known != null ? known : stored(topic).orElse(Coverage.KEYS);
    }

    void add(Uuid topic) throws IOException {
        complete.remove(topic);
        claims.remove(topic);
        provisional.remove(topic);
        if (!stored(topic).equals(Optional.of(Coverage.NONE))) {
            changes.put(topic, Optional.of(Coverage.NONE));
            added.incrementAndGet();
        }
    }

    /** Gives up all other headers of a topic, whose entries may then be skipped or dropped, and lets the builds find the topic. */
    void expect(Uuid topic, Set<String> headers) throws IOException {
        Optional<Coverage> stored = stored(topic);
        Coverage kept = stored.orElse(Coverage.KEYS).within(headers);
        Claim claim = claims.get(topic);
        boolean changed = stored.map(old -> !old.equals(kept)).orElse(!headers.isEmpty());
        if (changed) {
            changes.put(topic, Optional.of(kept));
            added.incrementAndGet();
        }
        Coverage unstored = provisional.get(topic);
        if (unstored != null && !headers.containsAll(unstored.headers())) {
            provisional.put(topic, unstored.within(headers));
            changed = true;
        }
        if (claim != null && !headers.containsAll(claim.headers())) {
            claims.remove(topic);
            changed = true;
        }
        if (changed) {
            complete.remove(topic);
            expected.incrementAndGet();
        }
    }

    /** Returns the number of changes by {@link #expect}. Any thread. */
    long expected() {
        return expected.get();
    }

    /** Returns the number of gaps that were added since the index was opened. Any thread. */
    long added() {
        return added.get();
    }

    /** Returns an object that stays the same while the topic keeps that coverage, or null if that is not cached. Any thread. */
    Coverage proof(Uuid topic) {
        return complete.get(topic);
    }

    /** Returns the topic's coverage, and caches it if it has the keys. */
    Coverage prove(Uuid topic) throws IOException {
        Coverage coverage = coverage(topic);
        if (coverage.keys()) {
            if (complete.size() >= MAX_CACHED_TOPICS) {
                complete.clear();
            }
            complete.putIfAbsent(topic, new Coverage(true, coverage.headers()));
        }
        return coverage;
    }

    /**
     * @param lsn the LSN from which the index receives all records of the topic
     * @param goal the headers to have, and whether to read the keys even if they are complete
     */
    Claim claim(Uuid topic, long lsn, Coverage goal) throws IOException {
        Coverage known = coverage(topic);
        Set<String> missing = new HashSet<>(goal.headers());
        missing.removeAll(known.headers());
        return claims.computeIfAbsent(
                topic,
                claimed -> new Claim(topic, lsn, goal.headers(), new Coverage(goal.keys() || !known.keys(), missing)));
    }

    @SuppressWarnings("ReferenceEquality") // an equal claim may follow a revoked one
    boolean holds(Claim claim) {
        return claims.get(claim.topic()) == claim;
    }

    /** Ends a claim, and closes the gap if the topic was built and the claim is still valid. */
    void release(Claim claim, boolean built) {
        if (holds(claim)) {
            claims.remove(claim.topic());
            if (built) {
                Coverage reached = new Coverage(true, claim.headers());
                complete.remove(claim.topic());
                if (provisional.replace(claim.topic(), reached) == null) {
                    changes.put(claim.topic(), Optional.of(reached).filter(all -> !all.equals(Coverage.KEYS)));
                }
            }
        }
    }

    /** Like {@link #release}, for a build that has skipped lost segments. */
    void releaseProvisionally(Claim claim) {
        if (holds(claim)) {
            claims.remove(claim.topic());
            complete.remove(claim.topic());
            provisional.put(claim.topic(), new Coverage(true, claim.headers()));
        }
    }

    /** Any thread. */
    boolean hasProvisional() {
        return !provisional.isEmpty();
    }

    void reopenProvisional() {
        provisional.keySet().forEach(complete::remove);
        provisional.keySet().forEach(claims::remove); // They rely on the provisional entries.
        provisional.clear();
    }

    /** Returns the first topics of the set after a topic, or from the start if it is null. */
    List<Uuid> after(Uuid topic, int limit) throws IOException {
        List<Uuid> found = new ArrayList<>();
        StateKey from = topic == null
                ? new StateKey()
                : new StateKey().set(topic.getMostSignificantBits(), topic.getLeastSignificantBits(), 0, 2);
        try (StateReader reader = runs.reader()) {
            StateSource all = reader.scan(source(topic == null ? changes : changes.tailMap(topic, false)), from);
            while (found.size() < limit && all.next()) {
                Uuid next = new Uuid(all.key().part(0), all.key().part(1));
                if (all.value() != null) {
                    found.add(next);
                }
            }
        }
        return found;
    }

    int unflushed() {
        return changes.size();
    }

    /** Writes the changes, reports the runs that this replaces, and returns the ids of the current ones. */
    List<Long> flush(Consumer<Long> replaced) throws IOException {
        if (!changes.isEmpty()) {
            StateRuns old = runs;
            runs = old.with(source(changes), changes.size(), 0, (key, value) -> true, store, budget);
            changes.clear();
            old.ids().stream().filter(id -> !runs.ids().contains(id)).forEach(replaced);
            old.release();
        }
        return runIds();
    }

    List<Long> runIds() {
        return runs.ids();
    }

    private static StateSource source(Map<Uuid, Optional<Coverage>> changed) {
        Iterator<Map.Entry<Uuid, Optional<Coverage>>> entries =
                changed.entrySet().iterator();
        return new StateSource() {
            private StateKey key;
            private Optional<Coverage> coverage;

            @Override
            public boolean next() {
                if (!entries.hasNext()) {
                    return false;
                }
                Map.Entry<Uuid, Optional<Coverage>> entry = entries.next();
                key = keyOf(entry.getKey());
                coverage = entry.getValue();
                return true;
            }

            @Override
            public StateKey key() {
                return key;
            }

            @Override
            public StateValue value() {
                return coverage.map(Coverage::encode).orElse(null);
            }
        };
    }

    void close() {
        complete.clear();
        runs.release();
    }
}
