package io.braid.quorum;

import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.Properties;

/**
 * The file {@code controller.properties} in the metadata log directory, which stores this controller's generation (see
 * {@link Voter}). A controller of generation 0 that helped to form the cluster has no such file. Methods block.
 */
final class ControllerIdentity {
    static final String FILE_NAME = "controller.properties";
    private static final String VERSION = "1";

    private ControllerIdentity() {}

    /**
     * Returns the stored generation, or empty if there is none.
     *
     * @throws IOException if the file is unreadable or belongs to another node
     */
    static OptionalInt read(Path directory, int nodeId) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
            properties.load(reader);
        } catch (NoSuchFileException e) {
            return OptionalInt.empty();
        }
        if (!VERSION.equals(properties.getProperty("version"))
                || !Integer.toString(nodeId).equals(properties.getProperty("node.id"))) {
            throw new IOException(file + " does not belong to node " + nodeId + ", or was written by a newer release");
        }
        try {
            return OptionalInt.of(Integer.parseInt(properties.getProperty("generation")));
        } catch (NumberFormatException e) {
            throw new IOException(file + " has no generation", e);
        }
    }

    /** Writes a new file, fsyncs it, and renames it over the old one. */
    static void write(Path directory, int nodeId, int generation) throws IOException {
        Files.createDirectories(directory);
        String text = "version=" + VERSION + "\nnode.id=" + nodeId + "\ngeneration=" + generation + "\n";
        MetadataFiles.replace(directory.resolve(FILE_NAME), text.getBytes(StandardCharsets.UTF_8));
    }
}
