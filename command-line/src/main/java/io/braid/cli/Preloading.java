package io.braid.cli;

import io.netty.util.internal.PlatformDependent;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Initializes the slowest classes of a client on another thread, while picocli parses the arguments. */
record Preloading(Thread thread) {

    static Preloading start() {
        Thread thread = new Thread(Preloading::initialize, "braid-preloading");
        thread.setDaemon(true);
        thread.start();
        return new Preloading(thread);
    }

    private static void initialize() {
        var unusedError = Errors.forCode((short) 0); // also starts the logging
        var unusedApi = ApiKeys.forId(0);
        var unusedFlag = PlatformDependent.hasUnsafe();
    }

    /** Call this before the command runs. SLF4J would print a warning for messages that arrive during its start. */
    void await() {
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }
}
