package io.braid.broker.transaction.coordinator;

import io.braid.controller.UnknownFormatException;
import java.util.Optional;

/** Where the latest transaction of a transactional id stands; names and numbers are Kafka's. */
public enum TransactionStatus {
    EMPTY(0, "Empty"),
    ONGOING(1, "Ongoing"),
    /** The decision is made; participants are being told. */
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

    /** Whether commit or abort is decided, and which. */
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
