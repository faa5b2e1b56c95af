package io.braid.chaos.check;

import io.braid.chaos.history.Value;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Checks that each poll returned, in order, every record that is known to exist in the range of offsets that it covered. */
final class PollCheck implements MixCheck {

    @Override
    public void check(MixHistory history, Anomalies anomalies) {
        Map<MixHistory.Source, SortedMap<Long, Long>> logs = logs(history, anomalies);
        for (MixHistory.Read read : history.reads) {
            if (!ascends(read)) {
                anomalies.add(
                        Anomaly.NONMONOTONIC_POLL, describe(read) + " and got " + Arrays.toString(read.offsets()));
            } else if (logs.containsKey(read.source())) {
                logs.get(read.source()).subMap(read.from(), read.to()).entrySet().stream()
                        .filter(known -> Arrays.binarySearch(read.offsets(), known.getKey()) < 0)
                        .flatMap(known -> history.write(known.getValue()).stream())
                        .filter(write -> read.atMs() < history.keptUntilMs(write))
                        .filter(write -> !read.committed() || history.isCommitted(write))
                        .findFirst()
                        .ifPresent(write -> anomalies.add(Anomaly.POLL_SKIP, describe(read) + " and skipped " + write));
            }
        }
    }

    /** Combines the sightings of all readers into the value at each offset. */
    private static Map<MixHistory.Source, SortedMap<Long, Long>> logs(MixHistory history, Anomalies anomalies) {
        Map<MixHistory.Source, SortedMap<Long, Long>> logs = new HashMap<>();
        history.sightings.forEach((value, sightings) -> sightings.keySet().forEach(sighting -> {
            Long other = logs.computeIfAbsent(sighting.source(), source -> new TreeMap<>())
                    .putIfAbsent(sighting.offset(), value);
            if (other != null && !other.equals(value)) {
                anomalies.add(
                        Anomaly.INCONSISTENT_OFFSETS,
                        "offset " + sighting.offset() + " of " + sighting.source() + " held the values "
                                + Value.text(other) + " and " + Value.text(value));
            }
        }));
        return logs;
    }

    private static boolean ascends(MixHistory.Read read) {
        long next = read.from();
        for (long offset : read.offsets()) {
            if (offset < next) {
                return false;
            }
            next = offset + 1;
        }
        return next <= read.to();
    }

    private static String describe(MixHistory.Read read) {
        return read.process() + " moved from offset " + read.from() + " to " + read.to() + " of " + read.source()
                + " at " + read.atMs() + " ms";
    }
}
