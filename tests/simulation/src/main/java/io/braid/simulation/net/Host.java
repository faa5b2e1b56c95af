package io.braid.simulation.net;

import io.braid.simulation.kernel.Calls;
import io.braid.simulation.kernel.NameServer;
import io.braid.simulation.kernel.SimProcess;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The network stack of a machine, which runs one process at a time. */
public final class Host {
    private static final String LOCAL = "host";
    private static final int FIRST_EPHEMERAL_PORT = 32_768;

    final Network network;
    final InetAddress address;
    final Map<Integer, SimListener> listeners = new HashMap<>();
    final List<SimSocket> sockets = new ArrayList<>();
    long delayUs;
    private int ports;
    private boolean up = true;

    Host(Network network, InetAddress address) {
        this.network = network;
        this.address = address;
    }

    /** Returns the host of the calling process. */
    public static Host current() {
        Calls.caught(); // A killed process must not open sockets.
        return SimProcess.current().local(LOCAL, () -> {
            throw new IllegalStateException("the process has no network");
        });
    }

    public String ip() {
        return address.getHostAddress();
    }

    public String name() {
        return "host-" + ip().replace('.', '-') + NameServer.DOMAIN;
    }

    boolean isUp() {
        return up;
    }

    /** Powers the host on for a process. When the process dies, its sockets close. */
    public void attach(SimProcess process) {
        up = true;
        process.local(LOCAL, () -> this);
        network.attach(process);
        process.onKill(() -> {
            listeners.clear();
            List.copyOf(sockets).forEach(SimSocket::release);
        });
    }

    /** Forgets all connections without notifying their peers. */
    public void powerOff() {
        up = false;
        List.copyOf(sockets).forEach(SimSocket::reset);
    }

    /** Breaks about one in {@code n} connections, and loses their data in flight. */
    public void resetConnections(int n) {
        for (SimSocket socket : List.copyOf(sockets)) {
            if (network.random.oneIn(n)) {
                socket.resetBothEnds();
            }
        }
    }

    /** Delays each packet from or to this host by up to {@code us}. */
    public void delay(long us) {
        delayUs = us;
    }

    InetSocketAddress bind(SocketAddress requested) {
        int port = requested == null ? 0 : ((InetSocketAddress) requested).getPort();
        return new InetSocketAddress(address, port == 0 ? FIRST_EPHEMERAL_PORT + ports++ % FIRST_EPHEMERAL_PORT : port);
    }
}
