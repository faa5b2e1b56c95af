package io.braid.broker.quota;

import org.apache.kafka.common.protocol.ApiMessage;

/** Sets the throttle time of a response. */
final class ThrottleTime {
    private ThrottleTime() {}

    /**
     * Sets {@code throttle_time_ms}, if there is a response and it has that field.
     *
     * @param answer null if there is no response
     */
    static void tell(ApiMessage answer, int waitMs) {
        if (answer == null) {
            return;
        }
        try {
            answer.getClass().getMethod("setThrottleTimeMs", int.class).invoke(answer, waitMs);
        } catch (NoSuchMethodException e) {
            // the client is still throttled by the mute
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot set the throttle time of " + answer.getClass(), e);
        }
    }
}
