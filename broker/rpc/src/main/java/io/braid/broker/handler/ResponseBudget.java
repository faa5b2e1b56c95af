package io.braid.broker.handler;

import io.braid.protocol.network.SharedBudget;

/**
 * The memory budgets that all responses share.
 *
 * @param heap the budget for responses from the moment a handler builds them until they are encoded
 * @param buffers the budget for encoded responses; connections charge it, and handlers only read its limit
 */
public record ResponseBudget(SharedBudget heap, SharedBudget buffers) {
    public static final ResponseBudget UNLIMITED = new ResponseBudget(SharedBudget.UNLIMITED, SharedBudget.UNLIMITED);
}
