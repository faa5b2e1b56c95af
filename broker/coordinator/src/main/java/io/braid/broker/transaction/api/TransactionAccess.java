package io.braid.broker.transaction.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Helpers shared by the transaction handlers. */
final class TransactionAccess {
    /** The first version of AddOffsetsToTxn, AddPartitionsToTxn and EndTxn that supports PRODUCER_FENCED. */
    private static final int PRODUCER_FENCED_VERSION = 2;

    private TransactionAccess() {}

    static boolean allows(Authorizer authorizer, Caller caller, AclOperation operation, String transactionalId) {
        return authorizer.allows(caller, operation, ResourceType.TRANSACTIONAL_ID, transactionalId);
    }

    /** Maps an error to one that the request version supports. */
    static Errors forVersion(Errors error, short version) {
        return error == Errors.PRODUCER_FENCED && version < PRODUCER_FENCED_VERSION
                ? Errors.INVALID_PRODUCER_EPOCH
                : error;
    }
}
