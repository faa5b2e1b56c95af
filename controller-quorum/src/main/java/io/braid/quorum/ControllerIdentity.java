package io.braid.quorum;

import io.braid.log.disk.CopiedProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Properties;

/**
 * The file {@code controller.properties} in the metadata log directory, which stores this controller's generation (see
 * {@code Voter}). A controller of generation 0 that helped to form the cluster has no such file. Methods block.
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
        if (!Files.exists(file)) {
            return OptionalInt.empty();
        }
        Properties properties =
                CopiedProperties.read(file).orElseThrow(() -> new IOException(file + " is corrupt; restore it"));
        if (!VERSION.equals(properties.getProperty("version"))
                || !Integer.toString(nodeId).equals(properties.getProperty("node.id"))) {
            throw new IOException(file + " does not belong to node " + nodeId + ", or was written by a newer release");
        }
        try {
            int generation = Integer.parseInt(properties.getProperty("generation"));
            CopiedProperties.repair(file, properties);
            return OptionalInt.of(generation);
        } catch (NumberFormatException e) {
            throw new IOException(file + " has no generation", e);
        }
    }

    /** Replaces the file atomically and durably. */
    static void write(Path directory, int nodeId, int generation) throws IOException {
        Files.createDirectories(directory);
        CopiedProperties.write(
                directory.resolve(FILE_NAME),
                Map.of(
                        "version",
                        VERSION,
                        "node.id",
                        Integer.toString(nodeId),
                        "generation",
                        Integer.toString(generation)));
    }
}
