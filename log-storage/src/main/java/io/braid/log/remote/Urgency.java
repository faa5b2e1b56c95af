package io.braid.log.remote;

/** The reasons to download a block, in descending priority. */
public enum Urgency {
    /** A reader cannot continue without the block. */
    NOW,
    /** The current read includes the block. */
    SOON,
    /** A later read is likely to include the block. */
    LATER
}
