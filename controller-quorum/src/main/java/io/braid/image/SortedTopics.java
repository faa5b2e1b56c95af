package io.braid.image;

/** A part of a {@link TopicTable}: rows in name order, some of which may be removed. Immutable. */
sealed interface SortedTopics permits HeapTopics, StoredTopics {
    /** Returns the number of rows, including removed ones. */
    int rows();

    /** Returns the number of rows whose names sort before this one. */
    int rowsBefore(String name);

    /** Returns the number of rows before this one that are not removed. */
    int topicsBefore(int row);

    String nameAt(int row);

    /** Returns a cursor over the topics in a range of rows. */
    TopicCursor cursor(int fromRow, int toRow);

    /** Returns the total partition count of the topics in a range of rows. */
    long partitions(int fromRow, int toRow);

    /** Returns the first row after all names with the prefix. */
    default int endOf(String prefix) {
        return prefix.isEmpty() ? rows() : rowsBefore(prefix + Character.MAX_VALUE);
    }

    default int topicsWith(String prefix) {
        return topicsBefore(endOf(prefix)) - topicsBefore(rowsBefore(prefix));
    }

    default long partitionsWith(String prefix) {
        return partitions(rowsBefore(prefix), endOf(prefix));
    }
}
