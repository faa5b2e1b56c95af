package io.braid.broker.handler;

import io.braid.protocol.network.SharedBudget;

/**
 * The memory that responses share.
 *
 * @param heap for responses from the moment a handler builds them until they are encoded
 * @param buffers for encoded responses; connections charge it, and handlers only use its limit
 */
public record ResponseBudget(SharedBudget heap, SharedBudget buffers) {
    public static final ResponseBudget UNLIMITED = new ResponseBudget(SharedBudget.UNLIMITED, SharedBudget.UNLIMITED);
}
