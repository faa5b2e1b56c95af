package io.braid.protocol.cursor;

/**
 * The knowledge that a reader has gathered on its way to a {@link Cursor}.
 *
 * @param hasRecord whether the key had a record before the position. If it has none later, it was erased or has expired
 * @param partial whether the unfinished read has passed deleted records, which its remaining pages must report too
 * @param broken whether the reader's records no longer form the key's history, so that it must never receive a version
 * @param placementEpoch the {@link KeyPlacement#epoch} of the last read
 */
public record KeyTrail(boolean hasRecord, boolean partial, boolean broken, int placementEpoch) {
    public static final KeyTrail NONE = new KeyTrail(false, false, false, 0);

    static KeyTrail ofBits(int bits) {
        return new KeyTrail((bits & 1) != 0, (bits & 2) != 0, (bits & 4) != 0, bits >>> 3);
    }

    int bits() {
        return (hasRecord ? 1 : 0) | (partial ? 2 : 0) | (broken ? 4 : 0) | (placementEpoch << 3);
    }

    public KeyTrail with(boolean record, boolean unfinishedPartial) {
        return new KeyTrail(record, unfinishedPartial, broken, placementEpoch);
    }
}
