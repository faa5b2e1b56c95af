package io.braid.simulation.kernel;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** Resolves the names of simulated hosts. A lookup blocks its thread, as the system's resolver does. */
public interface NameServer {
    String DOMAIN = ".invalid";

    InetAddress lookUp(String name) throws UnknownHostException;

    /** Returns the name server of the calling process. */
    static NameServer current() {
        return SimProcess.current().local("name server", () -> {
            throw new IllegalStateException("the process has no network");
        });
    }

    default void attach(SimProcess process) {
        process.local("name server", () -> this);
    }
}
