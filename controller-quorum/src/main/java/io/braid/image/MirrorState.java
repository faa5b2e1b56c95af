package io.braid.image;

/** The state of a topic that a link created. The ids are persisted. */
public enum MirrorState {
    /** The link copies the topic, and clients can only read it. */
    MIRRORING(0),
    /**
     * Like {@link #MIRRORING}, while a promotion waits for the copy to catch up. The link stores this state once for all
     * topics of the promotion, so only {@link MirrorLink#stateOf} returns it.
     */
    PROMOTING(1),
    /** Neither the link nor clients can append. The topic returns to copying if the source has received more records. */
    STOPPING(2),
    /** The topic is ordinary and writable, and the link leaves it alone. */
    PROMOTED(3);

    private final byte id;

    MirrorState(int id) {
        this.id = (byte) id;
    }

    public byte id() {
        return id;
    }

    /**
     * Returns the state with the given id.
     *
     * @throws IllegalArgumentException if the id is unknown
     */
    public static MirrorState of(byte id) {
        for (MirrorState each : values()) {
            if (each.id == id) {
                return each;
            }
        }
        throw new IllegalArgumentException("mirror state " + id);
    }

    /** Returns whether shards accept copied batches. */
    public boolean acceptsCopies() {
        return this == MIRRORING || this == PROMOTING;
    }
}
