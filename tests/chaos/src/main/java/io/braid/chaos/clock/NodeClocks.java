package io.braid.chaos.clock;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Sets the wall clocks of the nodes. An offset applies immediately and survives a restart of the node. Used by one thread. */
public final class NodeClocks {
    /**
     * The maximum lead of a node's clock over the clients' clock. Retention can delete a record this much too early.
     */
    public static final long MAX_AHEAD_MS = 1_000;

    /** The maximum difference between two clocks. */
    public static final long MAX_SKEW_MS = 13_000;

    private final Path directory;
    private final List<ByteBuffer> offsets = new ArrayList<>();

    /** Writes the agent's jar and one offset file per node into the directory. */
    public NodeClocks(Path directory, int nodes) throws IOException {
        this.directory = directory;
        writeAgent();
        for (int node = 1; node <= nodes; node++) {
            offsets.add(ShiftedClock.map(offsetFile(node)));
        }
    }

    /** Returns the reason why nodes cannot load an agent from this directory, if there is one. */
    public static Optional<String> obstacle(Path directory) {
        if (ModuleLayer.boot().findModule("java.instrument").isEmpty()) {
            return Optional.of("this Java runtime lacks the module java.instrument");
        }
        return directory.toString().matches("[^\\s=*?\\[]*")
                ? Optional.empty()
                : Optional.of("BRAID_JVM_OPTS cannot carry the path " + directory + "; choose another with --data");
    }

    /** The JVM option that gives a node its clock. */
    public String jvmOption(int node) {
        return "-javaagent:" + agent() + "=" + offsetFile(node);
    }

    /** Sets a node's clock to the machine's time plus the offset. */
    public void set(int node, long offsetMs) {
        ShiftedClock.store(offsets.get(node - 1), offsetMs);
    }

    /** Makes all clocks agree without setting any of them back. */
    public void synchronize() {
        offsets.forEach(offset -> ShiftedClock.store(offset, MAX_AHEAD_MS));
    }

    private Path agent() {
        return directory.resolve("clock-agent.jar");
    }

    private Path offsetFile(int node) {
        return directory.resolve("node-" + node + ".clock");
    }

    private void writeAgent() throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", NodeClocks.class.getPackageName() + ".ClockAgent");
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(agent()), manifest)) {
            for (String file : List.of("ClockAgent.class", "ShiftedClock.class")) {
                jar.putNextEntry(new JarEntry(NodeClocks.class.getPackageName().replace('.', '/') + "/" + file));
                try (InputStream code = NodeClocks.class.getResourceAsStream(file)) {
                    code.transferTo(jar);
                }
            }
        }
    }
}
