package io.braid.image;

/**
 * A row of a {@link TopicFile}. It is a topic only in the images that use the file and have not removed the row.
 *
 * @param file the file's serial number in its {@link TopicCache}
 * @param shape the index in {@link StoredTopics#shapes}
 */
record TopicRow(int file, int row, int shape, long idMsb, long idLsb, String name) {}
