package io.braid.quorum;

import io.braid.controller.balance.BalancerStatus;
import io.braid.controller.balance.Remedy;

/** The work of one controller's balancer. Thread-safe. */
public interface BalancerActivity {
    /** Returns the status after the latest round, or {@link BalancerStatus#NONE} if this controller is not active. */
    BalancerStatus status();

    /** Returns the number of moves that this process has started. */
    long started(Remedy.Kind kind);
}
