package io.braid.simulation.scale;

/**
 * The properties of the links between machines.
 *
 * @param sameRackUs the unloaded one-way latency within a rack
 * @param otherRackUs the one-way latency between racks, and between brokers and clients
 * @param jitterPercent the maximum random extra latency; in addition, one message in a hundred takes ten times as
 *     long
 * @param bitsPerSecond the bandwidth of each network card in each direction
 */
record LinkModel(long sameRackUs, long otherRackUs, int jitterPercent, long bitsPerSecond) {
    /** A data center with 10 Gb/s links and 250 microseconds between racks. */
    static final LinkModel DEFAULT = new LinkModel(50, 250, 50, 10_000_000_000L);

    /** The approximate size of the TCP, IP and frame headers of one message. */
    static final int HEADER_BYTES = 90;

    long wireNs(long bytes) {
        return (bytes + HEADER_BYTES) * 8_000_000_000L / bitsPerSecond;
    }
}
