package io.braid.broker.node;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Awaitility settings for tests of nodes. A condition runs on the calling thread, so it may use a consumer or a connection, and
 * an exception or a failed assertion in it ends the wait.
 */
final class Waits {
    /** The poll interval for a condition that only reads memory. */
    static final Duration FAST_POLL = Duration.ofMillis(5);

    private Waits() {}

    /** Waits for up to two minutes. The description states the expected condition and appears in the failure message. */
    static ConditionFactory await(String description) {
        return Awaitility.await(description)
                .atMost(Duration.ofMinutes(2))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .pollInSameThread()
                .dontCatchUncaughtExceptions(); // the handler is global, and nodes run in this JVM
    }

    /** Waits for as long as the longest test may run, so the test's own {@code @Timeout} usually ends the wait. */
    static ConditionFactory awaitLong(String description) {
        return await(description).atMost(Duration.ofMinutes(15));
    }
}
