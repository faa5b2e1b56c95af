package io.braid.containers;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Awaitility settings for the container tests. */
final class Conditions {
    private Conditions() {}

    /** Evaluates a condition on the calling thread. An exception counts as not yet satisfied, but a failed assertion ends the wait. */
    static ConditionFactory await(String description, Duration timeout) {
        return Awaitility.await(description)
                .atMost(timeout)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .ignoreExceptionsInstanceOf(Exception.class);
    }
}
