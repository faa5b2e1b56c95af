package io.braid.simulation.scale;

import io.braid.simulation.SeededRandom;

/** The links between machines, in a data center with 10 Gb/s network cards. Stateless. */
final class LinkModel {
    /** The approximate size of the TCP, IP and frame headers of one message. */
    static final int HEADER_BYTES = 90;

    private static final long BITS_PER_SECOND = 10_000_000_000L;
    /** The unloaded one-way latency within a rack. */
    private static final long SAME_RACK_NS = 50_000;
    /** The one-way latency between racks, and between brokers and clients. */
    private static final long OTHER_RACK_NS = 250_000;
    /** The maximum random extra latency. */
    private static final int JITTER_PERCENT = 50;
    // In addition, one message in a hundred takes ten times as long.
    private static final int RARE = 100;
    private static final int RARE_FACTOR = 10;

    private LinkModel() {}

    static long wireNs(long bytes) {
        return (bytes + HEADER_BYTES) * 8_000_000_000L / BITS_PER_SECOND;
    }

    static long latencyNs(Host from, Host to, SeededRandom chance) {
        long least = from.rack >= 0 && from.rack == to.rack ? SAME_RACK_NS : OTHER_RACK_NS;
        long factor = chance.oneIn(RARE) ? RARE_FACTOR : 1;
        return factor * (least + chance.between(0, least * JITTER_PERCENT / 100));
    }
}
