package io.braid.quorum.raft;

import io.braid.controller.CommandResult;
import io.braid.controller.state.Proposal;

/** A proposal in flight through this controller's Raft log. The apply thread stores the result. */
final class Submission {
    private final Proposal proposal;
    private volatile CommandResult result;

    Submission(Proposal proposal) {
        this.proposal = proposal;
    }

    Proposal proposal() {
        return proposal;
    }

    /** Returns the result, or null until the proposal is applied locally. */
    CommandResult result() {
        return result;
    }

    void done(CommandResult applied) {
        result = applied;
    }
}
