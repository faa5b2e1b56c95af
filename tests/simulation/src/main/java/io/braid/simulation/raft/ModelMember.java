package io.braid.simulation.raft;

import io.braid.controller.CommandResult;
import io.braid.controller.state.Proposal;
import io.braid.controller.state.ProposalCodec;
import io.braid.image.ClusterImage;
import io.braid.quorum.message.QuorumInfo;
import io.braid.quorum.raft.MetadataReplica;
import io.braid.quorum.raft.MetadataSpace;
import io.braid.quorum.raft.QuorumConfig;
import io.braid.quorum.raft.RaftDirectory;
import io.braid.quorum.raft.RaftMember;
import io.braid.quorum.raft.Voter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A member of a {@link ModelGroup}. Thread-safe. Its one thread polls the group, calls the replica and completes the
 * futures, so a killed or paused member runs no code on the threads of other nodes.
 */
final class ModelMember implements RaftMember {
    private static final long SPACE_CHECK_NS = 500_000_000;

    /** A call that only a leader can serve. Rejecting a completed request has no effect. */
    private record Request(Consumer<Request> start, Consumer<Optional<CommandResult>> onApplied, Runnable reject) {}

    private final ModelGroup group;
    private final MetadataReplica replica;
    private final MetadataSpace space;
    private final MemberState state;
    private final Queue<Request> inbox = new ConcurrentLinkedQueue<>();
    private final Map<Long, Request> appended = new TreeMap<>();

    /** The requests that this member accepted after it was deposed. They fail when it steps down. */
    private final List<Request> lost = new ArrayList<>();

    private long spaceCheckedNs;
    private volatile boolean closed;

    private ModelMember(ModelGroup group, QuorumConfig config, MetadataReplica replica, MetadataSpace space)
            throws IOException {
        this.group = group;
        this.spaceCheckedNs = group.nowNs();
        this.replica = replica;
        this.space = space;
        Thread thread = new Thread(this::run, "braid-raft-" + config.self().nodeId());
        thread.setDaemon(true);
        this.state =
                new MemberState(config, thread, Snapshot.restored(config.directory(), replica.topics()), group.nowNs());
    }

    /** Starts a member. The group keeps its log and snapshots; the directory only shows that it has started before. */
    static ModelMember start(ModelGroup group, QuorumConfig config, MetadataReplica replica, MetadataSpace space)
            throws IOException {
        boolean formatted = RaftDirectory.formatted(config.directory());
        RaftDirectory.format(config.directory(), 0);
        ModelMember member = new ModelMember(group, config, replica, space);
        Snapshot snapshot = group.join(member.state, formatted, group.nowNs());
        if (snapshot.index() >= 0) {
            member.install(snapshot);
        }
        member.state.thread.start();
        return member;
    }

    @Override
    public CompletableFuture<Optional<CommandResult>> append(Proposal proposal, byte[] encoded) {
        CompletableFuture<Optional<CommandResult>> result = new CompletableFuture<>();
        enqueue(new Request(
                request -> propose(new RaftEntry.Write(encoded), request),
                result::complete,
                () -> result.complete(Optional.empty())));
        return result;
    }

    @Override
    public CompletableFuture<Boolean> setVoters(List<Voter> voters) {
        return confirm(request -> {
            if (group.canChangeVoters(state, voters, group.nowNs())) {
                propose(new RaftEntry.Configuration(voters), request);
            } else {
                request.reject().run();
            }
        });
    }

    @Override
    public CompletableFuture<Boolean> handOver(Voter to) {
        return confirm(request -> {
            if (group.handOver(state, to, group.nowNs())) {
                poll(); // steps down
                request.onApplied().accept(Optional.empty());
            } else {
                request.reject().run();
            }
        });
    }

    private CompletableFuture<Boolean> confirm(Consumer<Request> start) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        enqueue(new Request(start, none -> done.complete(true), () -> done.complete(false)));
        return done;
    }

    private void enqueue(Request request) {
        inbox.add(request);
        LockSupport.unpark(state.thread);
        if (closed) {
            request.reject().run();
        }
    }

    private void propose(RaftEntry entry, Request request) {
        group.append(state, entry, group.nowNs())
                .ifPresentOrElse(index -> appended.put(index, request), () -> lost.add(request));
    }

    private void run() {
        try {
            while (!closed) {
                checkSpace();
                startRequests();
                long nextPollNs = poll();
                if (inbox.isEmpty()) {
                    LockSupport.parkNanos(nextPollNs - group.nowNs());
                }
            }
        } catch (RuntimeException e) {
            replica.onFatal("the modeled Raft member failed: " + e.getMessage(), e);
        }
        closed = true;
        group.leave(state, group.nowNs());
        stepDown();
        inbox.forEach(request -> request.reject().run());
    }

    private void startRequests() {
        for (Request request; (request = inbox.poll()) != null; ) {
            if (replica.leads()) {
                request.start().accept(request);
            } else {
                request.reject().run();
            }
        }
    }

    /** Runs one step, and returns the time of the next. */
    private long poll() {
        ModelGroup.Step step = group.poll(state, group.nowNs());
        step.wake().forEach(LockSupport::unpark);
        if (replica.leads() && !step.leads()) {
            stepDown(); // first, because the next leader reuses the indexes of lost entries
        }
        step.install().ifPresent(this::install);
        step.entries().forEach(this::apply);
        if (step.snapshotDue()) {
            takeSnapshot(step.entries().lastKey());
        }
        if (step.leads() && !replica.leads()) {
            replica.onLeading();
        }
        return step.nextPollNs();
    }

    private void stepDown() {
        replica.onNotLeading();
        lost.addAll(appended.values());
        appended.clear();
        lost.forEach(request -> request.reject().run());
        lost.clear();
    }

    private void install(Snapshot snapshot) {
        replica.install(snapshot.decode(replica.state().image(), replica.topics()));
    }

    private void apply(long index, RaftEntry entry) {
        Optional<CommandResult> result = entry instanceof RaftEntry.Write write
                ? Optional.of(replica.apply(index, () -> ProposalCodec.decode(write.encoded())))
                : Optional.empty();
        Request request = appended.remove(index);
        if (request != null) {
            request.onApplied().accept(result);
        }
    }

    private void takeSnapshot(long index) {
        Snapshot snapshot = Snapshot.of(index, replica.state());
        if (!snapshot.decode(ClusterImage.EMPTY, replica.topics()).equals(replica.state())) {
            throw new IllegalStateException("the snapshot of entry " + index + " decodes to different metadata");
        }
        group.onSnapshot(state, snapshot);
    }

    private void checkSpace() {
        long nowNs = group.nowNs();
        if (nowNs - spaceCheckedNs >= SPACE_CHECK_NS) {
            spaceCheckedNs = nowNs;
            try {
                space.check();
            } catch (IOException ignored) {
                // As with Ratis, the member continues, and the next command reports the error.
            }
        }
    }

    @Override
    public QuorumInfo info() {
        return group.info(state, group.nowNs());
    }

    @Override
    public int leaderId() {
        return group.leaderId(state);
    }

    @Override
    public boolean blank() {
        return group.blank(state);
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(state.thread);
        try {
            state.thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
