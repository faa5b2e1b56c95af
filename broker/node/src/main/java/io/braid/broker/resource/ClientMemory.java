package io.braid.broker.resource;

import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.MemoryPlan;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.MemoryKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.SslKeys;
import io.braid.broker.handler.ResponseBudget;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.network.ClientBudgets;
import io.braid.protocol.network.SharedBudget;

/**
 * The budgets that the clients of this node share. Each user's share is limited if any client listener authenticates.
 *
 * @param messages the heap that decoded requests, responses and HTTP bodies share
 * @param sessionSlots the budget for the number of incremental fetch sessions
 * @param sessionHeap the heap budget for the partitions of these sessions, on leaders and on gateways
 */
public record ClientMemory(
        ClientBudgets connections,
        ResponseBudget responses,
        SharedBudget messages,
        SharedBudget sessionSlots,
        SharedBudget sessionHeap) {

    /** Returns whether one user may use only a share of each budget. */
    public static boolean isPerUser(NodeConfig config) {
        return config.listeners().clients().stream()
                .map(listener -> ListenerConfig.of(config.values(), listener))
                .anyMatch(listener -> listener.hasSasl()
                        || (listener.hasTls()
                                && !listener.get(SslKeys.CLIENT_AUTH).equals("none")));
    }

    public static ClientMemory of(NodeConfig config, MemoryPlan plan, HeapShares heap) {
        boolean perUser = isPerUser(config);
        SharedBudget frames = perUser // without per-user limits, the cap on bytes in flight is sufficient
                ? new SharedBudget(
                        NodeKeys.QUEUED_MAX_REQUEST_BYTES.name(), plan.bytes(MemoryShare.CLIENT_REQUESTS), true)
                : SharedBudget.UNLIMITED;
        SharedBudget buffers = new SharedBudget(
                MemoryKeys.RESPONSE_BUFFER_PERCENT.name(), plan.bytes(MemoryShare.UNSENT_RESPONSES), perUser);
        SharedBudget messages = new SharedBudget(MemoryKeys.STATE_HEAP_PERCENT.name(), heap::messageLimit, perUser);
        SharedBudget sessions = new SharedBudget(
                MemoryKeys.FETCH_SESSION_HEAP_PERCENT.name(),
                () -> heap.limit(HeapShares.Kind.FETCH_SESSIONS),
                perUser);
        heap.trackMessages(messages::used);
        heap.track(HeapShares.Kind.FETCH_SESSIONS, sessions::used);
        return new ClientMemory(
                new ClientBudgets(frames, part(messages, plan, MemoryShare.DECODED_REQUESTS), buffers),
                new ResponseBudget(part(messages, plan, MemoryShare.LISTING_RESPONSES), buffers),
                messages,
                new SharedBudget(NodeKeys.MAX_FETCH_SESSIONS.name(), config.get(NodeKeys.MAX_FETCH_SESSIONS), perUser),
                sessions);
    }

    private static SharedBudget part(SharedBudget pool, MemoryPlan plan, MemoryShare share) {
        return pool.part(MemoryPlan.settings(share).get(0).name(), plan.bytes(share));
    }
}
