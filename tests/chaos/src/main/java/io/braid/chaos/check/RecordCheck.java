package io.braid.chaos.check;

import io.braid.chaos.history.Outcome;
import io.braid.chaos.history.Value;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Checks each record that a reader returned: a client sent it to that partition, it is stored only once, and the
 * reader's isolation level makes it visible.
 */
final class RecordCheck implements MixCheck {

    @Override
    public void check(MixHistory history, Anomalies anomalies) {
        history.sightings.forEach((value, sightings) -> {
            Optional<MixWrite> write = history.write(value);
            if (write.isEmpty()) {
                anomalies.add(Anomaly.FABRICATED, "value " + Value.text(value) + " was read and never sent");
            } else {
                checkOrigin(history, write.get(), sightings, anomalies);
                checkIsolation(history, write.get(), anomalies);
            }
        });
    }

    private static void checkOrigin(
            MixHistory history, MixWrite write, Map<MixHistory.Sighting, Long> sightings, Anomalies anomalies) {
        // If the record's topic was deleted, a retry may store the record again in the re-created topic.
        long keptUntilMs = history.keptUntilMs(write);
        Map<String, MixHistory.Sighting> bySource = new HashMap<>();
        sightings.forEach((sighting, atMs) -> {
            if (!sighting.origin().startsWith(write.topicPartition() + "@")) {
                anomalies.add(Anomaly.FABRICATED, write + " was read from " + sighting.origin());
            } else if (write.outcome() == Outcome.FAIL && write.endMs() < keptUntilMs) {
                anomalies.add(Anomaly.ABORTED_READ, write + " was rejected, and read from " + sighting.origin());
            } else if (atMs < keptUntilMs && !history.isAborted(write)) {
                MixHistory.Sighting other =
                        bySource.putIfAbsent(sighting.source().name(), sighting);
                if (other != null) {
                    anomalies.add(Anomaly.DUPLICATE, write + " was read as " + other + " and as " + sighting);
                } else if (write.offset() >= 0
                        && write.endMs() < keptUntilMs
                        && !sighting.origin().endsWith("@" + write.offset())) {
                    anomalies.add(Anomaly.INCONSISTENT_OFFSETS, write + " was read from " + sighting.origin());
                }
            }
        });
    }

    private static void checkIsolation(MixHistory history, MixWrite write, Anomalies anomalies) {
        history.firstCommittedRead(write).ifPresent(read -> {
            String seen = read.process() + " read " + write + " from " + read.source() + " at " + read.atMs()
                    + " ms with read_committed";
            if (history.isAborted(write)) {
                anomalies.add(Anomaly.ABORTED_READ, seen + ", and the transaction was aborted");
            } else if (history.isOpenAt(write, read.atMs())) {
                anomalies.add(Anomaly.UNCOMMITTED_READ, seen + ", before the producer requested the commit");
            }
        });
    }
}
