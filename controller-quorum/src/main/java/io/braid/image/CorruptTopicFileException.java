package io.braid.image;

/** Reports a {@link TopicFile} that fails a checksum, or has an unknown format. */
public final class CorruptTopicFileException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    CorruptTopicFileException(String file, String problem) {
        super("cannot read the topic file " + file + ": " + problem);
    }
}
