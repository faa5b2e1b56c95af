package io.braid.broker.transaction.coordinator;

import io.braid.protocol.message.UnknownFormatException;
import java.util.Optional;

/** The status of a transactional id's latest transaction. Names and codes are the same as in Kafka. */
public enum TransactionStatus {
    EMPTY(0, "Empty"),
    ONGOING(1, "Ongoing"),
    /** The outcome is decided, and markers are being sent to the participants. */
    PREPARE_COMMIT(2, "PrepareCommit"),
    PREPARE_ABORT(3, "PrepareAbort"),
    COMPLETE_COMMIT(4, "CompleteCommit"),
    COMPLETE_ABORT(5, "CompleteAbort");

    private final byte id;
    private final String protocolName;

    TransactionStatus(int id, String protocolName) {
        this.id = (byte) id;
        this.protocolName = protocolName;
    }

    byte id() {
        return id;
    }

    public String protocolName() {
        return protocolName;
    }

    boolean isEnding() {
        return this == PREPARE_COMMIT || this == PREPARE_ABORT;
    }

    /** Returns whether a transaction is open or completing. */
    boolean isActive() {
        return this == ONGOING || isEnding();
    }

    /** Returns whether the decided outcome is a commit. */
    boolean commits() {
        return this == PREPARE_COMMIT || this == COMPLETE_COMMIT;
    }

    static TransactionStatus of(byte id) {
        for (TransactionStatus status : values()) {
            if (status.id == id) {
                return status;
            }
        }
        throw new UnknownFormatException("transaction status", id, 0);
    }

    static Optional<TransactionStatus> named(String name) {
        for (TransactionStatus status : values()) {
            if (status.protocolName.equals(name)) {
                return Optional.of(status);
            }
        }
        return Optional.empty();
    }
}
