package io.braid.broker.reader;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.data.DataService;
import io.braid.broker.gateway.Gateway;
import io.braid.broker.gateway.InternalRequests;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.ReadQuota;
import io.braid.protocol.network.SharedBudget;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The parts of a node that its {@link SharedReader} uses. Thread-safe.
 *
 * @param quotas returns a user's byte rate quota on this broker
 * @param heap the budget for followed partitions and queued pages
 * @param workers reads files and decompresses batches
 */
public record ReaderServices(
        DataService data,
        InternalRequests requests,
        Gateway gateway,
        MetadataSource metadata,
        Authorizer authorizer,
        Function<Caller, ReadQuota> quotas,
        SharedBudget heap,
        Executor workers) {}
