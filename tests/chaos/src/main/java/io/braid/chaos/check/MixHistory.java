package io.braid.chaos.check;

import io.braid.chaos.history.Op;
import io.braid.chaos.history.Outcome;
import io.braid.chaos.history.Value;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The events of the feature mix, indexed for the checks. Retention, compaction and topic deletion may remove records,
 * so a record is required to exist only until {@link #keptUntilMs}.
 */
final class MixHistory {
    static final long FOREVER = Long.MAX_VALUE;

    /** A partition of a view or topic that a client reads. */
    record Source(String name, int partition) {
        @Override
        public String toString() {
            return name + "-" + partition;
        }
    }

    /** The offsets from {@code from} up to, but excluding, {@code to} that one poll covered, and the records that it returned. */
    @SuppressWarnings("ArrayRecordComponent") // Histories hold millions of reads, which are never compared.
    record Read(
            String process,
            Source source,
            boolean committed,
            long atMs,
            long from,
            long to,
            long[] offsets,
            long[] values) {}

    /**
     * An offset at which a reader found a value.
     *
     * @param origin where the record is stored according to the reader, as {@code topic-partition@offset}
     */
    record Sighting(Source source, long offset, String origin) {}

    /**
     * A complete {@code read_committed} read after the faults.
     *
     * @param prefix the prefix of the topics whose records the source returns
     * @param values maps each value, in read order, to the source partition that returned it
     */
    record FinalRead(String source, String prefix, int partitions, long atMs, Map<Long, Integer> values) {}

    private final Map<Long, MixWrite> writes = new TreeMap<>();
    final List<Read> reads = new ArrayList<>();
    /** Per value, maps each sighting to the time at which it first occurred. */
    final Map<Long, Map<Sighting, Long>> sightings = new TreeMap<>();

    private final Map<Long, Read> firstCommittedReads = new HashMap<>();
    private final Map<String, List<Op.Event>> others = new HashMap<>();
    /** The number of events by kind. */
    final Map<String, Long> counts = new TreeMap<>();

    private final Map<String, Op.Event> transactions = new HashMap<>();
    private final Map<String, Op.Event> deletions = new HashMap<>();
    private final Set<String> visibleTransactions = new LinkedHashSet<>();
    private final Map<Long, Long> supersededMs = new HashMap<>();
    final List<FinalRead> finalReads = new ArrayList<>();

    void add(Op.Event event) {
        counts.merge(event.kind(), 1L, Long::sum);
        switch (event.kind()) {
            case "write" -> {
                MixWrite write = MixWrite.of(event);
                writes.put(write.value(), write);
            }
            case "read" -> addRead(event);
            default ->
                others.computeIfAbsent(event.kind(), kind -> new ArrayList<>()).add(event);
        }
    }

    private void addRead(Op.Event event) {
        Read read = new Read(
                event.process().intern(),
                new Source(event.string("source").intern(), event.partition()),
                event.string("isolation").equals("read_committed"),
                event.atMs(),
                event.number("from"),
                event.number("to"),
                event.numbers("o"),
                event.strings("v").stream().mapToLong(Value::parse).toArray());
        reads.add(read);
        List<String> origins = event.strings("origin");
        for (int i = 0; i < read.values().length; i++) {
            sightings
                    .computeIfAbsent(read.values()[i], value -> new LinkedHashMap<>(2))
                    .merge(new Sighting(read.source(), read.offsets()[i], origins.get(i)), read.atMs(), Math::min);
            if (read.committed()) {
                firstCommittedReads.merge(read.values()[i], read, (a, b) -> a.atMs() <= b.atMs() ? a : b);
            }
        }
    }

    /** Builds the indexes. Call it once, after the last event and before the checks. */
    void complete() {
        events("transaction").forEach(end -> transactions.put(end.string("transaction"), end));
        events("delete-topic").forEach(deletion -> deletions.putIfAbsent(deletion.string("topic"), deletion));
        Map<String, List<MixWrite>> liveByKey = new HashMap<>();
        for (MixWrite write : writes.values()) {
            if (firstCommittedReads.containsKey(write.value())) {
                visibleTransactions.add(write.transaction());
            }
            if (!write.key().isEmpty()) {
                List<MixWrite> live = liveByKey.computeIfAbsent(write.key(), key -> new ArrayList<>());
                if (isAborted(write)) {
                    supersededMs.put(write.value(), write.startMs());
                } else {
                    live.forEach(older -> supersededMs.put(older.value(), write.startMs()));
                    live.clear();
                    live.add(write);
                }
            }
        }
        events("read-all").forEach(end -> finalReads.add(finalRead(end)));
    }

    private FinalRead finalRead(Op.Event end) {
        Map<Long, Integer> values = new LinkedHashMap<>();
        for (Read read : reads) {
            if (read.process().equals(end.process())) {
                for (long value : read.values()) {
                    values.putIfAbsent(value, read.source().partition());
                }
            }
        }
        return new FinalRead(
                end.string("source"), end.string("prefix"), (int) end.number("partitions"), end.atMs(), values);
    }

    /** The events of any kind other than {@code write} and {@code read}, in history order. */
    List<Op.Event> events(String kind) {
        return others.getOrDefault(kind, List.of());
    }

    /** All writes by ascending value, which is the order in which each process sent them. */
    Collection<MixWrite> writes() {
        return writes.values();
    }

    Optional<MixWrite> write(long value) {
        return Optional.ofNullable(writes.get(value));
    }

    Optional<Read> firstCommittedRead(MixWrite write) {
        return Optional.ofNullable(firstCommittedReads.get(write.value()));
    }

    /** Whether a final read returned the record. */
    boolean isInFinalRead(MixWrite write) {
        return finalReads.stream().anyMatch(reading -> reading.values().containsKey(write.value()));
    }

    /** Whether the producer requested the commit of the write's transaction only after this time. */
    boolean isOpenAt(MixWrite write, long atMs) {
        return transaction(write).filter(end -> atMs < end.number("s")).isPresent();
    }

    /** The event that ended the write's transaction. */
    private Optional<Op.Event> transaction(MixWrite write) {
        return Optional.ofNullable(transactions.get(write.transaction()));
    }

    /** Whether a {@code read_committed} reader saw any record of the write's transaction. */
    boolean isTransactionVisible(MixWrite write) {
        return !write.transaction().isEmpty() && visibleTransactions.contains(write.transaction());
    }

    /** Whether the write's transaction certainly did not commit. */
    boolean isAborted(MixWrite write) {
        return transactionEnded(write, Outcome.FAIL);
    }

    /** Whether the write is outside a transaction, or its transaction certainly committed. */
    boolean isCommitted(MixWrite write) {
        return write.transaction().isEmpty()
                || transactionEnded(write, Outcome.OK)
                || (isTransactionVisible(write) && !isAborted(write));
    }

    private boolean transactionEnded(MixWrite write, Outcome outcome) {
        return transaction(write).filter(end -> end.outcome() == outcome).isPresent();
    }

    /** The topic deletion that may have removed the record. A workload deletes each topic name at most once. */
    Optional<Op.Event> deletion(MixWrite write) {
        return Optional.ofNullable(deletions.get(write.topic()))
                .filter(deletion -> write.startMs() <= deletion.atMs() || deletion.outcome() != Outcome.OK);
    }

    /** The earliest time at which retention, compaction or a topic deletion may remove the record. */
    long keptUntilMs(MixWrite write) {
        long expiresMs = write.keptMs() < 0 ? FOREVER : write.startMs() + write.keptMs();
        long deletedMs = deletion(write).map(deletion -> deletion.number("s")).orElse(FOREVER);
        return Math.min(Math.min(expiresMs, deletedMs), supersededMs.getOrDefault(write.value(), FOREVER));
    }
}
