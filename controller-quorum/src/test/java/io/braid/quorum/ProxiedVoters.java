package io.braid.quorum;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.quorum.raft.QuorumConfig;
import io.braid.quorum.raft.QuorumNode;
import io.braid.quorum.raft.TestQuorum;
import io.braid.quorum.raft.Voter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Three voters that reach each other through proxies, which a test can silence or slow down. */
public abstract class ProxiedVoters {
    private static final int VOTERS = 3;
    public static final int SNAPSHOT_ENTRIES = 20;

    @TempDir
    public Path directory;

    final List<AutoCloseable> toClose = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();
    public final List<QuietProxy> proxies = new ArrayList<>();
    public final List<QuorumNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (int i = toClose.size() - 1; i >= 0; i--) {
            toClose.get(i).close();
        }
    }

    public <T extends AutoCloseable> T opened(T part) {
        toClose.add(part);
        return part;
    }

    public void startAll() throws Exception {
        for (int id = 1; id <= VOTERS; id++) {
            ports.add(TestQuorum.freePort());
            proxies.add(opened(new QuietProxy(ports.get(id - 1))));
        }
        for (int id = 1; id <= VOTERS; id++) {
            nodes.add(opened(start(id)));
        }
        TestClusters.createWithOneBroker(leader(nodes));
    }

    public QuorumNode start(int self) throws Exception {
        List<Voter> voters = new ArrayList<>();
        for (int id = 1; id <= VOTERS; id++) {
            int port = id == self ? ports.get(id - 1) : proxies.get(id - 1).port();
            voters.add(new Voter(id, 0, "127.0.0.1", port));
        }
        return TestClusters.node(
                new QuorumConfig(
                        voters.get(self - 1),
                        voters,
                        "127.0.0.1",
                        directory.resolve("node-" + self),
                        Duration.ofMillis(700),
                        Duration.ofMillis(1_400),
                        SNAPSHOT_ENTRIES),
                TestClusters::unexpected);
    }

    public static QuorumNode leader(List<QuorumNode> nodes) {
        TestQuorum.await("no leader", () -> nodes.stream().anyMatch(QuorumNode::leads));
        return nodes.stream().filter(QuorumNode::leads).findFirst().orElseGet(() -> leader(nodes));
    }

    static void createTopic(List<QuorumNode> nodes, String name) {
        create(nodes, TestClusters.topic(name, 1));
    }

    public static void create(List<QuorumNode> nodes, Command.CreateTopics topics) {
        TestQuorum.await("topic creation still fails", () -> {
            CommandResult result = leader(nodes).submit(topics).join();
            return result.ok()
                    && result.items().stream()
                            .allMatch(item -> item.ok() || item.error() == Errors.TOPIC_ALREADY_EXISTS);
        });
    }
}
