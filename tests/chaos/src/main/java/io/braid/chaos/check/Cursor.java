package io.braid.chaos.check;

/**
 * The position of one process in one partition.
 *
 * @param group the consumer group, or empty
 * @param assignedMs the time of the assignment
 * @param last the last offset read or the offset before the start position; -2 if the committed offset determines
 *     the start
 * @param poll the number of the poll that read {@code last}
 */
record Cursor(String group, long assignedMs, long last, int poll) {
    static final long BY_COMMIT = -2;

    Cursor moved(long to, int inPoll) {
        return new Cursor(group, assignedMs, to, inPoll);
    }
}
