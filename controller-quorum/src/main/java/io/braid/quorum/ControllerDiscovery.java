package io.braid.quorum;

import io.braid.image.ControllerImage;
import io.braid.log.disk.CopiedProperties;
import io.braid.protocol.network.ReservedPort;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.message.QuorumInfo.VoterInfo;
import io.braid.quorum.message.QuorumStatusResponse;
import io.braid.quorum.raft.QuorumConfig;
import io.braid.quorum.raft.Voter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the list of controllers of a configuration that was written for Kafka, which has no Raft ports and may have
 * no node ids. A new controller queries the listed addresses, and stores the result for its restarts. Methods block, and
 * run on the thread that starts the node.
 */
public final class ControllerDiscovery {
    static final String FILE_NAME = "discovered-controllers";

    private static final Logger LOG = LoggerFactory.getLogger(ControllerDiscovery.class);

    /** The time after which a majority forms a cluster without the others, if it knows their ids. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private static final long RETRY_MS = 100;

    /**
     * A configured controller.
     *
     * @param nodeId negative if unknown
     * @param raftPort the port to assume if the controller does not report one
     */
    public record Seed(int nodeId, String host, int controllerPort, int raftPort) {
        private ControllerImage as(int id, int raft) {
            return QuorumController.named(id, host, controllerPort, raft);
        }
    }

    private final NodeRuntime runtime;
    private final QuorumConfig raft;
    private final List<Seed> seeds;

    /** {@code raft} has this controller's id, its own choice of Raft port, and its directory. */
    ControllerDiscovery(NodeRuntime runtime, QuorumConfig raft, List<Seed> seeds) {
        this.runtime = runtime;
        this.raft = raft;
        this.seeds = List.copyOf(seeds);
    }

    /**
     * Returns the controllers, including this one.
     *
     * @param blank whether this controller has never been part of a quorum
     * @throws IOException with a one-line message on timeout
     */
    List<ControllerImage> await(boolean blank, Duration timeout, Function<Seed, ControllerChannel> connector)
            throws IOException, InterruptedException {
        if (!blank) {
            List<ControllerImage> stored = read();
            if (hasIds()) {
                return configured(stored);
            }
            if (!stored.isEmpty()) {
                return stored;
            }
        }
        List<ControllerChannel> channels = seeds.stream().map(connector).toList();
        try {
            List<ControllerImage> found = query(channels, timeout);
            requireOwnPort(found);
            write(found);
            return found;
        } finally {
            channels.forEach(ControllerChannel::close);
        }
    }

    private List<ControllerImage> query(List<ControllerChannel> channels, Duration timeout)
            throws IOException, InterruptedException {
        long startNs = runtime.nowNs();
        String lastLogged = "";
        while (true) {
            List<Optional<QuorumStatusResponse>> responses = QuorumBootstrap.statuses(channels);
            Duration waited = Duration.ofNanos(runtime.nowNs() - startNs);
            Optional<List<ControllerImage>> found = decide(responses, waited.compareTo(GRACE) >= 0);
            if (found.isPresent()) {
                return found.get();
            }
            String silent = IntStream.range(0, channels.size())
                    .filter(i -> responses.get(i).isEmpty())
                    .mapToObj(i -> channels.get(i).target())
                    .collect(Collectors.joining(","));
            String problem = silent.isEmpty()
                    ? "controller.quorum.bootstrap.servers does not include this controller; list all controllers on every node"
                    : "no response from " + silent;
            if (!problem.equals(lastLogged)) {
                LOG.info("controller is waiting for the other controllers reason=\"{}\"", problem);
                lastLogged = problem;
            }
            if (waited.compareTo(timeout) >= 0) {
                throw new IOException("a new cluster needs all of its controllers: " + problem);
            }
            Thread.sleep(RETRY_MS);
        }
    }

    /**
     * Returns the controllers if the responses determine them. Pure.
     *
     * @param responses the response of each seed, in order
     * @param mayAssume whether to assume the Raft ports that no response mentions
     */
    Optional<List<ControllerImage>> decide(List<Optional<QuorumStatusResponse>> responses, boolean mayAssume) {
        List<QuorumStatusResponse> received =
                responses.stream().flatMap(Optional::stream).toList();
        Optional<QuorumStatusResponse> clustered = received.stream()
                .filter(response -> !response.controllers().isEmpty())
                .max(Comparator.comparingLong(response -> response.member().version()));
        if (clustered.isPresent()) {
            return Optional.of(withSelf(clustered.get().controllers()));
        }
        // A starting controller reports only itself. A group that has already formed overrides such reports.
        Map<Integer, Integer> raftPorts = new HashMap<>();
        received.stream()
                .map(response -> response.info().voters())
                .sorted(Comparator.comparingInt(List::size))
                .flatMap(List::stream)
                .forEach((VoterInfo voter) -> raftPorts.put(voter.nodeId(), voter.port()));
        raftPorts.putIfAbsent(raft.self().nodeId(), raft.self().port());
        Map<Integer, ControllerImage> found = new TreeMap<>();
        for (int i = 0; i < seeds.size(); i++) {
            Seed seed = seeds.get(i);
            int id = seed.nodeId() >= 0
                    ? seed.nodeId()
                    : responses
                            .get(i)
                            .map(response -> response.member().nodeId())
                            .orElse(-1);
            if (id < 0 || (responses.get(i).isEmpty() && !raftPorts.containsKey(id) && !mayAssume)) {
                return Optional.empty();
            }
            found.putIfAbsent(id, seed.as(id, raftPorts.getOrDefault(id, seed.raftPort())));
        }
        return found.containsKey(raft.self().nodeId()) ? Optional.of(List.copyOf(found.values())) : Optional.empty();
    }

    /** Adds this controller if the cluster does not list it, so that {@link BootstrapDecision} explains how to add it. */
    private List<ControllerImage> withSelf(List<ControllerImage> recorded) {
        Voter self = raft.self();
        Map<Integer, ControllerImage> all = new TreeMap<>();
        all.put(self.nodeId(), QuorumController.named(self.nodeId(), self.host(), 0, self.port()));
        recorded.forEach(one -> all.put(
                one.nodeId(), QuorumController.named(one.nodeId(), one.host(), one.controllerPort(), one.raftPort())));
        return List.copyOf(all.values());
    }

    private void requireOwnPort(List<ControllerImage> found) throws IOException {
        Voter self = raft.self();
        for (ControllerImage me : found) {
            if (me.nodeId() == self.nodeId() && me.raftPort() != self.port()) {
                try {
                    ReservedPort.of(runtime, new InetSocketAddress(raft.bindHost(), me.raftPort()))
                            .close();
                } catch (IOException e) {
                    throw new IOException(
                            "the cluster expects this controller on Raft port " + me.raftPort()
                                    + ", which is in use; run:"
                                    + " braid quorum replace " + me.nodeId() + "@" + me.host() + ":"
                                    + me.controllerPort()
                                    + ":" + self.port(),
                            e);
                }
            }
        }
    }

    private boolean hasIds() {
        return seeds.stream().allMatch(seed -> seed.nodeId() >= 0);
    }

    /** Returns the configured controllers, with the stored Raft port of each one whose controller port is unchanged. */
    private List<ControllerImage> configured(List<ControllerImage> stored) {
        return seeds.stream()
                .map(seed -> seed.as(
                        seed.nodeId(),
                        stored.stream()
                                .filter(one ->
                                        one.nodeId() == seed.nodeId() && one.controllerPort() == seed.controllerPort())
                                .findFirst()
                                .map(ControllerImage::raftPort)
                                .orElse(seed.raftPort())))
                .toList();
    }

    private List<ControllerImage> read() throws IOException {
        Path file = raft.directory().resolve(FILE_NAME);
        if (!Files.exists(file)) {
            return List.of();
        }
        Properties stored = CopiedProperties.read(file)
                .filter(properties -> "1".equals(properties.getProperty("version")))
                .orElseThrow(
                        () -> new IOException(
                                file + " is corrupt or was written by a newer release; delete it, and"
                                        + " list the controllers in controller.quorum.voters with the ports from braid quorum status"));
        CopiedProperties.repair(file, stored);
        return Stream.of(stored.getProperty("controllers").split(",", -1))
                .map(controller -> controller.split("/", -1))
                .map(part -> QuorumController.named(
                        Integer.parseInt(part[0]), part[1], Integer.parseInt(part[2]), Integer.parseInt(part[3])))
                .toList();
    }

    private void write(List<ControllerImage> controllers) throws IOException {
        String list = controllers.stream()
                .map(one -> one.nodeId() + "/" + one.host() + "/" + one.controllerPort() + "/" + one.raftPort())
                .collect(Collectors.joining(","));
        Files.createDirectories(raft.directory());
        CopiedProperties.write(raft.directory().resolve(FILE_NAME), Map.of("version", "1", "controllers", list));
    }
}
