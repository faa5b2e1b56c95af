package io.braid.controller.state;

import io.braid.controller.Command;
import java.util.Objects;

/** A command with its request id: the content of a Raft entry. */
public record Proposal(RequestId id, Command command) {
    public Proposal {
        Objects.requireNonNull(id);
        Objects.requireNonNull(command);
    }
}
