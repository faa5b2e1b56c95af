package io.braid.simulation;

import io.braid.controller.CommandResult;
import io.braid.controller.Proposal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Models only the guarantees that Raft gives the metadata state machine. There is one committed log, and one leader per
 * term that commits as long as it can reach a majority. A deposed leader may not know that it was deposed, and its
 * pending entries may or may not commit. Controllers learn of commits at different times.
 */
final class QuorumModel {
    private static final long TICK_US = 100_000;

    /** An entry that a leader has accepted but not yet committed. */
    private record Pending(Proposal proposal, SimController by, Consumer<CommandResult> onResult) {}

    private final Timeline timeline;
    private final Network network;
    private final SeededRandom chance;
    private final Trace trace;
    private final SimController[] controllers;
    private final List<Proposal> committed = new ArrayList<>();
    private final Deque<Pending> pending = new ArrayDeque<>();
    private SimController leader;
    private int term;
    private long leaderlessSinceUs = -1;
    private long electionUs;

    QuorumModel(Timeline timeline, Network network, SeededRandom chance, Trace trace, int controllers) {
        this.timeline = timeline;
        this.network = network;
        this.chance = chance;
        this.trace = trace;
        this.controllers = new SimController[controllers];
    }

    void start() {
        timeline.after(TICK_US, this::tick);
    }

    /** Registers a controller process that has started. */
    void joined(SimController controller) {
        controllers[controller.id()] = controller;
    }

    /** Returns the controller's process, or null if it is not running. */
    SimController controller(int id) {
        SimController controller = controllers[id];
        return controller != null && controller.alive() ? controller : null;
    }

    int controllers() {
        return controllers.length;
    }

    /** Returns the controller that can commit, or null if there is none. */
    SimController leader() {
        return leader;
    }

    Proposal entry(int index) {
        return committed.get(index - 1);
    }

    /**
     * Accepts an entry from a controller that considers itself the leader. The callback runs when that controller
     * applies the entry, which may never happen.
     */
    void submit(SimController by, Proposal proposal, Consumer<CommandResult> response) {
        if (by == leader) {
            pending.add(new Pending(proposal, by, response));
            timeline.after(chance.between(300, 6_000), this::replicate);
        }
    }

    /** Sends a controller the commits that it missed. */
    void catchUp(SimController controller) {
        if (leader != null && network.reaches(leader.machine(), controller.machine())) {
            controller.learn(committed.size());
        }
    }

    private void replicate() {
        if (leader != null && reachesMajority(leader) && !pending.isEmpty()) {
            commit(pending.poll());
        }
    }

    private void commit(Pending next) {
        committed.add(next.proposal());
        int index = committed.size();
        trace.log(
                "quorum commits index=%d term=%d %s",
                index, term, next.proposal().command());
        if (next.onResult() != null) {
            next.by().completeAt(index, next.onResult());
        }
        for (SimController controller : controllers) {
            if (controller != null && controller.alive() && network.reaches(leader.machine(), controller.machine())) {
                long delayUs = controller == leader
                        ? chance.between(50, 500)
                        : chance.oneIn(20) ? chance.between(50_000, 1_500_000) : chance.between(300, 8_000);
                timeline.after(delayUs, () -> controller.run(() -> controller.learn(index)));
            }
        }
    }

    private void tick() {
        timeline.after(TICK_US, this::tick);
        if (leader != null && reachesMajority(leader)) {
            leaderlessSinceUs = -1;
            while (!pending.isEmpty()) {
                commit(pending.poll());
            }
            for (SimController controller : controllers) {
                if (controller != null && controller.running() && controller.applied() < committed.size()) {
                    catchUp(controller);
                }
            }
        } else if (leaderlessSinceUs < 0) {
            leaderlessSinceUs = timeline.nowUs();
            electionUs = chance.between(150_000, 700_000);
        } else if (timeline.nowUs() - leaderlessSinceUs >= electionUs) {
            elect();
        }
    }

    private boolean reachesMajority(SimController candidate) {
        int reached = 0;
        for (SimController other : controllers) {
            if (other != null && other.running() && network.reachBoth(candidate.machine(), other.machine())) {
                reached++;
            }
        }
        return candidate.running() && reached * 2 > controllers.length;
    }

    private void elect() {
        List<SimController> candidates = new ArrayList<>();
        for (SimController controller : controllers) {
            if (controller != null && reachesMajority(controller)) {
                candidates.add(controller);
            }
        }
        if (!candidates.isEmpty()) {
            become(chance.pick(candidates));
        }
    }

    /** Forces an election although the leader is healthy. */
    void depose() {
        if (leader != null) {
            elect();
        }
    }

    private void become(SimController next) {
        SimController before = leader;
        leader = next;
        leaderlessSinceUs = -1;
        term++;
        if (before != null && before != next && before.alive()) {
            timeline.after(chance.between(0, 1_500_000), () -> before.run(before::stepDown));
        }
        trace.log("quorum elects controller=%d term=%d", next.id(), term);
        // A prefix of the old leader's pending entries was replicated and survives. The rest is lost.
        int survive = chance.below(pending.size() + 1);
        List<Pending> left = new ArrayList<>(pending);
        pending.clear();
        for (int i = 0; i < survive; i++) {
            Pending old = left.get(i);
            commit(old.by() == next ? old : new Pending(old.proposal(), old.by(), null));
        }
        int until = committed.size();
        timeline.after(
                chance.between(500, 20_000),
                () -> next.run(() -> {
                    if (leader == next) {
                        next.learn(until);
                        next.lead();
                    }
                }));
    }
}
