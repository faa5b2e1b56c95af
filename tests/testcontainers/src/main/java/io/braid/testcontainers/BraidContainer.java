package io.braid.testcontainers;

import com.github.dockerjava.api.command.InspectContainerResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;

/**
 * A single-node Braid cluster in a container.
 *
 * <pre>{@code
 * try (BraidContainer braid = new BraidContainer("braid:latest")) {
 *     braid.start();
 *     config.put("bootstrap.servers", braid.getBootstrapServers());
 * }
 * }</pre>
 *
 * <p>The listener {@code HOST} serves the test through a mapped port, and the listener {@code NETWORK} serves other
 * containers. Configure the container from one thread, before you start it.
 */
public final class BraidContainer extends GenericContainer<BraidContainer> {
    /** The default port, so that {@code braid} commands inside the container need no address. */
    private static final int NETWORK_PORT = 9092;

    private static final int HOST_PORT = 19092;
    private static final int ADMIN_PORT = 9644;
    private static final Set<String> LISTENER_KEYS = Set.of("listeners", "advertised.listeners");
    private static final String ADVERTISED_FILE = "/tmp/braid-advertised-listeners";

    /**
     * Docker chooses the mapped port only when the container starts, so the node waits for a file with its advertised
     * listeners. {@code read} fails until the line is complete.
     */
    private static final String ENTRYPOINT = "until { read -r advertised < " + ADVERTISED_FILE + "; } 2> /dev/null;"
            + " do sleep 0.05; done; exec /opt/braid/bin/braid \"$@\" --set \"advertised.listeners=$advertised\"";

    private final Map<String, String> settings = new LinkedHashMap<>();

    /** @param image the name of an image that was built from Braid's Dockerfile */
    public BraidContainer(String image) {
        this(DockerImageName.parse(image));
    }

    /** @param image the name of an image that was built from Braid's Dockerfile */
    public BraidContainer(DockerImageName image) {
        super(image);
        settings.put("listeners", "NETWORK://0.0.0.0:" + NETWORK_PORT + ",HOST://0.0.0.0:" + HOST_PORT);
        // A fallback, so that variables can override it too.
        withEnv("BRAID_FALLBACK_GROUP_INITIAL_REBALANCE_DELAY_MS", "0");
        withEnv("BRAID_FALLBACK_GROUP_STREAMS_INITIAL_REBALANCE_DELAY_MS", "0");
        withExposedPorts(HOST_PORT, ADMIN_PORT);
        withCreateContainerCmdModifier(create -> create.withEntrypoint("bash", "-c", ENTRYPOINT, "braid"));
        waitingFor(new ReadyLineWaitStrategy());
    }

    /**
     * Sets a node configuration key, such as {@code auto.create.topics.enable}.
     *
     * @throws IllegalArgumentException for {@code listeners} and {@code advertised.listeners}, which this class sets
     */
    public BraidContainer withConfig(String key, String value) {
        if (LISTENER_KEYS.contains(key)) {
            throw new IllegalArgumentException("BraidContainer sets " + key + " itself; to secure its listeners HOST"
                    + " and NETWORK, set listener.security.protocol.map");
        }
        settings.put(key, value);
        return this;
    }

    /** Returns the {@code bootstrap.servers} for clients outside Docker. The container must have started. */
    public String getBootstrapServers() {
        return mapped(HOST_PORT);
    }

    /**
     * Returns the {@code bootstrap.servers} for other containers on the same network. It uses the last network alias,
     * and is available before the container starts.
     *
     * @throws IllegalStateException if the container has no network
     */
    public String getNetworkBootstrapServers() {
        if (getNetwork() == null) {
            throw new IllegalStateException("the Braid container has no network; call withNetwork on both containers");
        }
        List<String> aliases = getNetworkAliases();
        return aliases.get(aliases.size() - 1) + ":" + NETWORK_PORT;
    }

    /** Returns the host and port of the HTTP API, the web console and the metrics. The container must have started. */
    public String getAdminAddress() {
        return mapped(ADMIN_PORT);
    }

    @Override
    protected void configure() {
        List<String> command = new ArrayList<>(List.of("start"));
        settings.forEach((key, value) -> command.addAll(List.of("--set", key + "=" + value)));
        setCommand(command.toArray(String[]::new));
    }

    @Override
    protected void containerIsStarting(InspectContainerResponse container) {
        String network = getNetwork() == null ? "localhost:" + NETWORK_PORT : getNetworkBootstrapServers();
        String advertised = "NETWORK://" + network + ",HOST://" + getBootstrapServers();
        copyFileToContainer(Transferable.of(advertised + "\n"), ADVERTISED_FILE);
    }

    private String mapped(int port) {
        return getHost() + ":" + getMappedPort(port);
    }
}
