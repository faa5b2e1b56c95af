package io.braid.broker.quota;

import org.apache.kafka.common.protocol.ApiMessage;

/** Sets the throttle time of a response. */
final class ThrottleTime {
    private ThrottleTime() {}

    /**
     * Sets {@code throttle_time_ms}, if there is a response and it has that field.
     *
     * @param response null if there is no response
     */
    static void set(ApiMessage response, int waitMs) {
        if (response == null) {
            return;
        }
        try {
            response.getClass().getMethod("setThrottleTimeMs", int.class).invoke(response, waitMs);
        } catch (NoSuchMethodException e) {
            // muting the connection still throttles the client
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot set the throttle time of " + response.getClass(), e);
        }
    }
}
