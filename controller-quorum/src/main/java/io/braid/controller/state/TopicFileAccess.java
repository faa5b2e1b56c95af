package io.braid.controller.state;

import io.braid.image.TopicFile;
import java.io.IOException;
import java.util.Optional;

/** The topic files of a snapshot that is being decoded. Methods block. */
public interface TopicFileAccess extends AutoCloseable {
    /** Opens a file that the snapshot only names. */
    TopicFile open(String name) throws IOException;

    /** Stores a piece of a file that the snapshot contains. Pieces arrive in order; the last returns the verified file. */
    Optional<TopicFile> receive(String name, int size, int offset, byte[] piece) throws IOException;

    /** Deletes the files. Images that use them stay readable. */
    @Override
    default void close() {}
}
