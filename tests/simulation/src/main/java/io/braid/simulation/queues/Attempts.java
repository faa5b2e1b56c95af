package io.braid.simulation.queues;

/** The observed history of one record in one share group. Steps are those of the timeline. */
final class Attempts {
    static final long NEVER = Long.MAX_VALUE;

    // The acknowledgments that reached a leader and may have succeeded.
    int accepts;
    int rejects;

    int deliveryCount;

    /** The step of the first confirmed accept or reject. */
    long confirmedStep = NEVER;

    /** The step of the first delivery of a record that the ordering puts after this one. */
    long passedStep = NEVER;

    // The last confirmed release, and the leader's clock before it.
    long releasedStep = NEVER;
    long releasedMs;

    /** Whether a leader has sent a dead letter since the last redrive. */
    boolean letterSent;

    /** Whether the dead-letter topic has rejected the size of the letter, alone and compressed. */
    boolean letterTooLarge;

    int storedLetters;

    /** The number of redrives that may have covered the record. */
    int redrives;

    /** The number of those redrives that a delivery or another dead letter has followed. */
    int returns;
}
