package io.braid.protocol.network;

/**
 * The memory that the client connections of a node share, in bytes.
 *
 * @param frames the received requests, from their length field until their response is written
 * @param requests the estimated heap of decoded requests, until their response is written
 * @param responses encoded responses that the socket has not accepted yet
 */
public record ClientBudgets(SharedBudget frames, SharedBudget requests, SharedBudget responses) {
    /** For listeners that only other nodes use. */
    public static final ClientBudgets UNLIMITED =
            new ClientBudgets(SharedBudget.UNLIMITED, SharedBudget.UNLIMITED, SharedBudget.UNLIMITED);
}
