package io.braid.broker.queue.session;

import io.braid.broker.fetch.FetchBudget;
import io.braid.broker.fetch.FetchLimits;
import io.braid.protocol.network.SharedBudget;

/**
 * The broker's limits for share sessions.
 *
 * @param sessionSlots limits the number of share sessions
 * @param fetch the limits on response size, wait and session heap, which also apply to Fetch
 * @param unsentRecords the budget for records in memory, shared with Fetch
 */
public record ShareLimits(SharedBudget sessionSlots, FetchLimits fetch, FetchBudget unsentRecords) {}
