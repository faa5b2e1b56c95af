package io.braid.chaos.check;

import io.braid.chaos.history.Outcome;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Checks that no committed record vanished before retention, compaction or a topic deletion was allowed to remove it. A
 * permanent record must be in the final read. An expiring record that no reader returned is lost if, before it could
 * expire, one reader received a later record from every partition of the view.
 */
final class DurabilityCheck implements MixCheck {

    @Override
    public void check(MixHistory history, Anomalies anomalies) {
        Map<String, MixHistory.FinalRead> lastBySource = new TreeMap<>();
        history.finalReads.forEach(reading -> lastBySource.put(reading.source(), reading));
        lastBySource.values().forEach(reading -> check(history, reading, anomalies));
    }

    private static void check(MixHistory history, MixHistory.FinalRead reading, Anomalies anomalies) {
        Map<String, Progress> readers = progress(history, reading);
        for (MixWrite write : history.writes()) {
            boolean seen = history.sightings.containsKey(write.value());
            if (!write.topic().startsWith(reading.prefix())
                    || reading.values().containsKey(write.value())
                    || !history.isCommitted(write)
                    || !(write.outcome() == Outcome.OK || seen)) {
                continue;
            }
            long keptUntilMs = history.keptUntilMs(write);
            Anomaly anomaly = history.isTransactionVisible(write) ? Anomaly.TORN_TRANSACTION : Anomaly.LOST_WRITE;
            if (reading.atMs() < keptUntilMs) {
                anomalies.add(anomaly, write + " is missing from the final reading of " + reading.source());
            } else if (!seen && readers.values().stream().anyMatch(reader -> reader.passed(write, keptUntilMs))) {
                anomalies.add(anomaly, write + " was missing from " + reading.source() + " before it could expire");
            }
        }
    }

    private static Map<String, Progress> progress(MixHistory history, MixHistory.FinalRead reading) {
        Map<String, Progress> readers = new HashMap<>();
        for (MixHistory.Read read : history.reads) {
            if (read.source().name().equals(reading.source())) {
                Progress reader = readers.computeIfAbsent(read.process(), name -> new Progress(reading.partitions()));
                for (long value : read.values()) {
                    history.write(value).ifPresent(write -> reader.add(read, write));
                }
            }
        }
        return readers;
    }

    /** The progress of a reader that starts at offset 0 and never seeks beyond the offsets that it has read. */
    private static final class Progress {
        private final int partitions;
        /** Per partition, maps the send time of each record that was the newest so far to the time it was read. */
        private final Map<Integer, TreeMap<Long, Long>> newest = new HashMap<>();

        Progress(int partitions) {
            this.partitions = partitions;
        }

        void add(MixHistory.Read read, MixWrite write) {
            TreeMap<Long, Long> times = newest.computeIfAbsent(read.source().partition(), p -> new TreeMap<>());
            if (times.isEmpty() || write.startMs() > times.lastKey()) {
                times.put(write.startMs(), read.atMs());
            }
        }

        /** Whether every partition returned, before the given time, a record that was sent after the write completed. */
        boolean passed(MixWrite write, long beforeMs) {
            return IntStream.range(0, partitions).allMatch(partition -> {
                Map.Entry<Long, Long> later =
                        newest.containsKey(partition) ? newest.get(partition).higherEntry(write.endMs()) : null;
                return later != null && later.getValue() < beforeMs;
            });
        }
    }
}
