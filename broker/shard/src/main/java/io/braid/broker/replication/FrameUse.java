package io.braid.broker.replication;

import io.braid.protocol.network.LeasedResponse;
import java.util.concurrent.atomic.AtomicInteger;

/** Retains the frame of a response until all shards have finished with their entries in it. Thread-safe. */
final class FrameUse {
    private final LeasedResponse response;
    private final AtomicInteger users = new AtomicInteger(1);

    /** The caller is the first user. */
    FrameUse(LeasedResponse response) {
        this.response = response;
    }

    void addUser() {
        users.incrementAndGet();
    }

    void userDone() {
        if (users.decrementAndGet() == 0) {
            response.release();
        }
    }
}
