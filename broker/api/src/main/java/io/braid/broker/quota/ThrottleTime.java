package io.braid.broker.quota;

import org.apache.kafka.common.protocol.ApiMessage;

/** Says in an answer for how long its client is to wait. */
final class ThrottleTime {
    private ThrottleTime() {}

    /**
     * Sets {@code throttle_time_ms}; answers without the field stay as they are, and so do requests without an answer.
     *
     * @param answer null if there is none
     */
    static void tell(ApiMessage answer, int waitMs) {
        if (answer == null) {
            return;
        }
        try {
            answer.getClass().getMethod("setThrottleTimeMs", int.class).invoke(answer, waitMs);
        } catch (NoSuchMethodException e) {
            // the client feels it all the same
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("no throttle time in " + answer.getClass(), e);
        }
    }
}
