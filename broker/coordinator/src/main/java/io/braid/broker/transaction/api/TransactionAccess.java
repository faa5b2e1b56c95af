package io.braid.broker.transaction.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Helpers shared by the transaction handlers. */
final class TransactionAccess {
    private TransactionAccess() {}

    static boolean allows(Authorizer authorizer, Caller caller, AclOperation operation, String transactionalId) {
        return authorizer.allows(caller, operation, ResourceType.TRANSACTIONAL_ID, transactionalId);
    }

    /**
     * Maps an error to one that the request version supports.
     *
     * @param knowsFenced the first version that supports PRODUCER_FENCED
     */
    static Errors forVersion(Errors error, short version, int knowsFenced) {
        return error == Errors.PRODUCER_FENCED && version < knowsFenced ? Errors.INVALID_PRODUCER_EPOCH : error;
    }
}
