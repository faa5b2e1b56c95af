package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.entry.EntryBatch;

/** Builds logs with deleted segments. */
final class DeadLog {
    private DeadLog() {}

    /**
     * Appends a batch and then a non-batch entry in a separate segment, which is deleted. Entry 1 is missing and the
     * next LSN is 2.
     */
    static void makeAtTheEnd(LogFixture log) {
        log.append(0, 1, 100);
        log.log.rollActive();
        EntryBatch epoch = new EntryBatch();
        epoch.addEpochStart(0);
        log.append(epoch);
        log.reopen();
        log.maintain();
        assertThat(log.events.deleted).hasSize(1);
    }

    /** Appends 100 batches to each of two partitions, deletes most of both, restarts, and appends some more. */
    static void make(LogFixture log) {
        for (int i = 0; i < 200; i++) {
            log.append(i % 2, 1, 5_000);
        }
        EntryBatch starts = new EntryBatch();
        starts.addLogStart(LogFixture.TOPIC, 1, 0, 0, 90);
        starts.addLogStart(LogFixture.TOPIC, 1, 1, 0, 95);
        log.append(starts);
        log.reopen();
        log.maintain();
        for (int i = 0; i < 10; i++) {
            log.append(i % 3, 1, 500);
        }
    }
}
