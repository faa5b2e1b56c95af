package io.braid.broker.feed;

/**
 * A position in a {@link ChangeJournal}.
 *
 * @param journal the journal's random id, which differs after every restart and leader change
 * @param sequence the number of the last change that the reader has received
 */
public record FeedCursor(long journal, long sequence) {
    /** The cursor of a reader that has received nothing. No journal has this id. */
    public static final FeedCursor NONE = new FeedCursor(0, 0);
}
