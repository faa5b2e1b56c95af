package io.braid.chaos.check;

import io.braid.chaos.history.Outcome;

/** Checks that no final read returns a record of a deleted topic, even if the topic was re-created. */
final class DeletionCheck implements MixCheck {

    @Override
    public void check(MixHistory history, Anomalies anomalies) {
        for (MixWrite write : history.writes()) {
            history.deletion(write)
                    .filter(deletion -> deletion.outcome() == Outcome.OK)
                    .filter(deletion -> write.outcome() == Outcome.OK && write.endMs() <= deletion.number("s"))
                    .filter(deletion -> history.isInFinalRead(write))
                    .ifPresent(deletion -> anomalies.add(
                            Anomaly.DELETED_READ,
                            write + " is in the final reading, and its topic was deleted at " + deletion.atMs()
                                    + " ms"));
        }
    }
}
