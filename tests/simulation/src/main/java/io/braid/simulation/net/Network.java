package io.braid.simulation.net;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.Timeline;
import io.braid.simulation.Violation;
import io.braid.simulation.kernel.NameServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;

/** The hosts of a run and the faults between them. */
public final class Network implements NameServer {
    private static final long LOOKUP_TIMEOUT_MS = 10_000;
    private static final long RETRANSMIT_US = 200_000;

    final Timeline timeline;
    final SeededRandom random;
    private final Map<InetAddress, Host> hosts = new LinkedHashMap<>();
    private final List<BiPredicate<Host, Host>> cuts = new ArrayList<>();

    private final Map<BiPredicate<Host, Host>, Integer> portCuts = new LinkedHashMap<>();
    private int silentNameServers;

    public Network(Timeline timeline, SeededRandom random) {
        this.timeline = timeline;
        this.random = random;
    }

    /** Adds a host with the next free address. */
    public Host newHost() {
        int number = hosts.size();
        Host host = new Host(
                this, new InetSocketAddress("127.1." + number / 250 + "." + (number % 250 + 1), 0).getAddress());
        hosts.put(host.address, host);
        return host;
    }

    /** Drops the packets whose sender and receiver match, and returns the action that repairs the network. */
    public Runnable cut(BiPredicate<Host, Host> dropped) {
        cuts.add(dropped);
        return () -> cuts.remove(dropped);
    }

    /** Like {@link #cut} for the connections to one port. The predicate receives the client and the server. */
    public Runnable cutPort(int port, BiPredicate<Host, Host> dropped) {
        portCuts.put(dropped, port);
        return () -> portCuts.remove(dropped);
    }

    /** Returns whether a cut of a port affects a connection. */
    boolean blocks(Host client, Host server, int port) {
        return client != server
                && portCuts.entrySet().stream()
                        .anyMatch(cut -> cut.getValue() == port && cut.getKey().test(client, server));
    }

    /** Ends all cuts and the silence of the name server. */
    public void repair() {
        cuts.clear();
        portCuts.clear();
        silentNameServers = 0;
    }

    public boolean reaches(Host from, Host to) {
        for (BiPredicate<Host, Host> cut : cuts) {
            if (from != to && cut.test(from, to)) {
                return false;
            }
        }
        return from.isUp() && to.isUp();
    }

    /** Makes lookups time out, and returns the action that repairs the name server. */
    public Runnable silenceNames() {
        silentNameServers++;
        return () -> silentNameServers--;
    }

    @Override
    public InetAddress lookUp(String name) throws UnknownHostException {
        String thread = Thread.currentThread().getName();
        if (!thread.equals("braid-resolver") && !thread.equals("main")) {
            throw new Violation("only resolver threads look up names", thread + " looks up " + name);
        }
        if (silentNameServers > 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOKUP_TIMEOUT_MS));
            throw new UnknownHostException(name + ": Temporary failure in name resolution");
        }
        for (Host host : hosts.values()) {
            if (host.name().equals(name)) {
                return InetAddress.getByAddress(name, host.address.getAddress());
            }
        }
        throw new UnknownHostException(name);
    }

    /** Returns the host with an address. Any other address is the caller's own. */
    Host resolve(Host caller, InetAddress address) {
        return hosts.getOrDefault(address, caller);
    }

    /** Delivers a packet. As in TCP, the sender repeats it until it arrives or is {@code abandoned}. */
    void send(Host from, Host to, BooleanSupplier blocked, BooleanSupplier abandoned, Runnable arrival) {
        timeline.afterUnless(
                random.between(50, (random.oneIn(20) ? 2_500 : 300) + from.delayUs + to.delayUs), abandoned, () -> {
                    if (reaches(from, to) && !blocked.getAsBoolean()) {
                        arrival.run();
                    } else {
                        timeline.after(RETRANSMIT_US, () -> send(from, to, blocked, abandoned, arrival));
                    }
                });
    }
}
