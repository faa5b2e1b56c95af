package io.braid.simulation.raft;

import io.braid.quorum.raft.Voter;
import java.util.Comparator;
import java.util.List;

/** An entry of the modeled log. Immutable. */
sealed interface RaftEntry {
    /** An encoded proposal. */
    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    record Write(byte[] encoded) implements RaftEntry {}

    /** The voters from this entry on. As in Ratis, every term starts with such an entry. */
    record Configuration(List<Voter> voters) implements RaftEntry {
        public Configuration {
            voters = voters.stream()
                    .sorted(Comparator.comparingInt(Voter::nodeId).thenComparingInt(Voter::generation))
                    .toList();
        }
    }
}
