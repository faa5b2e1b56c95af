package io.braid.image.link;

/** The state of a topic that a link created. */
public enum MirrorState {
    /** The link copies the topic, and clients can only read it. */
    MIRRORING,
    /**
     * Like {@link #MIRRORING}, while a promotion waits for the copy to catch up. The link stores this state once for all
     * topics of the promotion, so only {@code MirrorLink.stateOf} returns it.
     */
    PROMOTING,
    /** Neither the link nor clients can append. The topic returns to copying if the source has received more records. */
    STOPPING,
    /** The topic is ordinary and writable, and the link leaves it alone. */
    PROMOTED;

    /** Returns whether shards accept copied batches. */
    public boolean acceptsCopies() {
        return this == MIRRORING || this == PROMOTING;
    }
}
