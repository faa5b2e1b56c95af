package io.braid.simulation.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.MetadataVersion;
import io.braid.controller.state.MetadataState;
import io.braid.controller.state.Proposal;
import io.braid.controller.state.ProposalCodec;
import io.braid.controller.state.RequestId;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.raft.MetadataReplica;
import io.braid.quorum.raft.MetadataSpace;
import io.braid.quorum.raft.QuorumConfig;
import io.braid.quorum.raft.RaftMember;
import io.braid.quorum.raft.Voter;
import io.braid.quorum.store.TopicStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/** The members of one Raft group, without controller services. Owned by the test thread. */
final class TestMembers implements AutoCloseable {
    record Member(Voter voter, RaftMember raft, MetadataReplica replica) {
        CompletableFuture<Optional<CommandResult>> append(Proposal proposal) {
            return raft.append(proposal, ProposalCodec.encode(proposal));
        }
    }

    private final RaftMember.Factory factory;
    private final Path root;
    private final List<Member> running = new ArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();

    TestMembers(RaftMember.Factory factory, Path root) {
        this.factory = factory;
        this.root = root;
    }

    static void until(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(90))
                .until(condition);
    }

    /** Returns a port in TIME_WAIT, which a server can bind but the kernel assigns to no other socket. */
    static int freePort() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket server = new ServerSocket(0, 1, loopback);
                Socket client = new Socket(loopback, server.getLocalPort())) {
            server.accept().close();
            return client.getPort();
        }
    }

    static Voter voter(int nodeId) throws IOException {
        return new Voter(nodeId, 0, "127.0.0.1", freePort());
    }

    /** Returns a proposal of a new client. The state remembers its result, so each such proposal changes the state. */
    static Proposal proposal() {
        return new Proposal(
                new RequestId(Uuid.randomUuid(), 0, 0), new Command.CreateCluster("test", MetadataVersion.LATEST));
    }

    Path directory(Voter voter) {
        return root.resolve(Integer.toString(voter.nodeId()));
    }

    Member start(Voter self, List<Voter> voters) throws IOException {
        QuorumConfig config = new QuorumConfig(
                self,
                voters,
                self.host(),
                directory(self),
                Duration.ofMillis(500),
                Duration.ofSeconds(1),
                5,
                true,
                Optional.empty());
        MetadataReplica replica =
                new MetadataReplica(topics(config.directory()), (reason, cause) -> failures.add(reason));
        Member member =
                new Member(self, factory.start(config, replica, new MetadataSpace(config.directory())), replica);
        running.add(member);
        return member;
    }

    void stop(Member member) throws IOException {
        running.remove(member);
        member.raft().close();
    }

    /** Repeats a call on the members that act as leaders, because load can cause elections. Returns the one that succeeded. */
    Member onLeader(Predicate<Member> call) {
        List<Member> succeeded = new ArrayList<>();
        until(() -> {
            running.stream()
                    .filter(m -> m.replica().leads() && call.test(m))
                    .findFirst()
                    .ifPresent(succeeded::add);
            return !succeeded.isEmpty();
        });
        return succeeded.get(0);
    }

    /** Commits new proposals, and returns the leader's state after the last one. */
    MetadataState commit(int count) {
        MetadataState state = MetadataState.EMPTY;
        for (int i = 0; i < count; i++) {
            Proposal proposal = proposal();
            state = onLeader(m -> m.append(proposal).join().isPresent())
                    .replica()
                    .state();
        }
        return state;
    }

    void awaitEverywhere(MetadataState state) {
        until(() -> running.stream().allMatch(m -> m.replica().state().equals(state)));
    }

    @Override
    public void close() throws IOException {
        for (Member member : List.copyOf(running)) {
            stop(member);
        }
        assertThat(failures).isEmpty();
    }

    static TopicStore topics(Path directory) {
        return new TopicStore(NodeRuntime.SYSTEM, directory, TopicStore.Settings.DEFAULT, e -> {});
    }
}
