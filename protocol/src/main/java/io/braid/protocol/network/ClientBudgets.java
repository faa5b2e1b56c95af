package io.braid.protocol.network;

/**
 * The memory budgets that the client connections of a node share, in bytes.
 *
 * @param frames the budget for received request frames, from when their length field is read until their response
 *     is written
 * @param requests the budget for the estimated heap usage of decoded requests, until their response is written
 * @param responses the budget for encoded responses that the socket has not accepted yet
 */
public record ClientBudgets(SharedBudget frames, SharedBudget requests, SharedBudget responses) {
    /** No limits, for listeners that only other nodes use. */
    public static final ClientBudgets UNLIMITED =
            new ClientBudgets(SharedBudget.UNLIMITED, SharedBudget.UNLIMITED, SharedBudget.UNLIMITED);
}
