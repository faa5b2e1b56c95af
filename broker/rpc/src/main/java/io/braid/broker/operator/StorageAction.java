package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.stream.Stream;

/** The work that a request for the storage status also starts. */
public enum StorageAction {
    NONE(0),
    /** Checks that the store has every object. */
    LIST(1),
    UPLOAD(2),
    /** Downloads and verifies every object. */
    VERIFY(3),
    /** Takes the store from any other copy of the cluster. */
    ADOPT(4),
    /** Allows the deletion of stranded objects. */
    DISCARD(5),
    /** An action of a later release, which the broker rejects. */
    UNKNOWN(Integer.MAX_VALUE);

    public static final String UNSUPPORTED = "the broker does not support this storage action; upgrade all brokers";

    private final int id;

    StorageAction(int id) {
        this.id = id;
    }

    /** Returns the API of a client's request, which determines the required permission. */
    public short api() {
        return this == NONE || this == LIST ? OperatorApis.DESCRIBE_STORAGE : OperatorApis.UPLOAD_SHARDS;
    }

    /** Writes nothing for the two actions that older releases know. */
    public void writeExtension(ByteWriter out) {
        if (this != NONE && this != UPLOAD) {
            out.writeVarint(id);
        }
    }

    public static StorageAction read(ByteReader in) {
        int wanted = in.readVarint();
        return Stream.of(values())
                .filter(action -> action.id == wanted)
                .findFirst()
                .orElse(UNKNOWN);
    }
}
