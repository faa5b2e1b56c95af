package io.braid.simulation.keys;

import io.braid.simulation.ledger.Write.Decision;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** One record, and everything that clients have learned about it. Times are true times. */
final class KeyedWrite {
    static final long NEVER = Long.MAX_VALUE;

    /** The header that identifies a record, which may have no value. */
    static final String ID = "write";

    /** The indexed header, and its values. */
    static final String GROUP = "group";

    static final List<String> GROUPS = List.of("g", "g1", "", "h", "i");

    /** The outcome that the records of one transaction share. */
    static final class Transaction {
        Decision decision = Decision.OPEN;
    }

    final String id;
    final String key;

    /** Null for a tombstone. */
    final String value;

    final long sentUs;

    /** Null outside a transaction. */
    final Transaction transaction;

    // Each is -1 until it is known.
    int partition = -1;
    long offset = -1;
    long timestampMs = -1;

    /** The time at which a client first knew that the record is committed. */
    long visibleUs = NEVER;

    /** The time at which a reader first got past the record, so that its partition has the transaction's outcome. */
    long decidedUs = NEVER;

    long failedUs = NEVER;

    /** Whether an error has promised that the record was not stored. */
    boolean rejected;

    KeyedWrite(String id, String key, String value, long sentUs, Transaction transaction) {
        this.id = id;
        this.key = key;
        this.value = value;
        this.sentUs = sentUs;
        this.transaction = transaction;
    }

    byte[] idBytes() {
        return id.getBytes(StandardCharsets.UTF_8);
    }

    String group() {
        return GROUPS.get(Math.floorMod(id.hashCode(), GROUPS.size()));
    }

    byte[] groupBytes() {
        return group().getBytes(StandardCharsets.UTF_8);
    }

    boolean isCommitted() {
        return offset >= 0 && (transaction == null || transaction.decision == Decision.COMMITTED);
    }

    boolean mayBeCommitted() {
        return !rejected && (transaction == null || transaction.decision != Decision.ABORTED);
    }

    /** Returns whether the record may be in a partition, because no client knows its location. */
    boolean mayBeIn(int index) {
        return offset < 0 && !rejected && (partition < 0 || partition == index);
    }

    @Override
    public boolean equals(Object other) {
        return this == other;
    }

    /** All identity hash codes are equal in a simulation, which would make large sets slow. */
    @Override
    public int hashCode() {
        return id.hashCode();
    }

    @Override
    public String toString() {
        return (value == null ? "tombstone " : "record ") + id + " at " + partition + "@" + offset + " (sent at "
                + sentUs + " us" + (visibleUs == NEVER ? "" : ", visible at " + visibleUs + " us")
                + (transaction == null ? "" : ", " + transaction.decision) + ")";
    }
}
