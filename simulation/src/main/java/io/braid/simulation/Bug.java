package io.braid.simulation;

import java.util.Locale;

/** Bugs that can be planted to verify that the simulation detects them. */
public enum Bug {
    NONE("no bug"),
    COMMIT_WITHOUT_WHOLE_ISR("the leader commits an entry that only a majority of the ISR has"),
    COMMIT_AGAINST_NEW_SET("the leader uses a proposed ISR before the controller commits it"),
    MOVE_WITHOUT_CATCHING_UP("a move removes the old replicas before the new ones are in sync"),
    SAME_EPOCH_WITHOUT_REPLICA("a replica is removed without a leader epoch bump"),
    NO_TRUNCATION("a diverged follower does not truncate its log"),
    ELECTION_OUTSIDE_ISR("a replica outside the ISR is elected leader"),
    DEAD_INCARNATION_FETCH("the leader accepts fetches from a broker's previous incarnation"),
    SAME_EPOCH_AFTER_POWER_LOSS("a restarted broker remains leader in the epoch of its previous incarnation"),
    CHECKPOINT_ABOVE_TRUNCATION("a log is recovered from a checkpoint above a later truncation"),
    METADATA_BEHIND_EPOCH("a broker applies a metadata image older than the version that it reported"),
    MARKER_LOST_AT_FAILOVER("a shard acknowledges transaction markers before they are committed"),
    STABLE_OFFSET_PAST_OPEN_TRANSACTION("read_committed consumers read up to the high watermark"),
    LATE_WRITE_ACCEPTED("a shard accepts transactional batches that the coordinator rejected"),
    DECISION_FORGOTTEN("a new coordinator loses the last decision, which some shards have already applied"),
    COPIED_PRODUCERS_REMEMBERED("the producers of copied batches enter the producer table, where local ids collide"),
    FOREIGN_LEADER_EPOCH("a copied group offset keeps the source's leader epoch"),
    RELEASE_DISCARDS_RECORD("a queue discards a released record"),
    ACKNOWLEDGMENT_FORGOTTEN("a new leader loses the last write of its queues"),
    QUEUE_IGNORES_KEYS("an ordered queue delivers the records of a key concurrently"),
    QUEUE_IGNORES_DELAYS("a queue delivers delayed records immediately"),
    QUEUE_IGNORES_ISOLATION("a read_committed queue delivers open and aborted transactions"),
    DEAD_LETTERS_WITH_NEW_PRODUCER("a queue resends dead letters with a new producer id"),
    SWEEP_WITHOUT_ALL_REPLICAS("a leader deletes objects while a replica is out of sync"),
    SWEEP_WITH_STALE_ISR("a leader deletes objects without confirming that all replicas still have its catalog"),
    FAILED_UPLOAD_PUBLISHED("a catalog names a segment whose upload has failed"),
    PARTLY_DELETED_BATCH_DROPPED("the archive drops a batch that contains the log start offset"),
    REWRITE_KEEPS_INPUTS("a catalog names a rewritten segment together with its inputs"),
    APPLIED_CATALOG_TRUNCATED("a follower truncates the entry of a catalog that it has applied"),
    LATE_PIN_ACCEPTED("a restore point completes although its pin took longer than the grace period"),
    FAILED_PIN_KEPT("the pin of a failed restore point is never removed"),
    MOVE_WITHOUT_PAUSE("a partition accepts writes after it was handed over to another shard"),
    MOVE_WITHOUT_EPOCH_OFFSET("a moved partition's batches get the leader epoch of its new shard"),
    MOVE_WITHOUT_QUEUES("a partition moves without the state of its queues"),
    /** Only a scripted scenario corrupts disks, so random runs cannot detect this bug. */
    LEAD_WITHOUT_LOST_ENTRIES("a replica becomes leader although its disk lost fsynced entries");

    private final String description;

    Bug(String description) {
        this.description = description;
    }

    /** Returns the command-line name. */
    public String option() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String description() {
        return description;
    }
}
