package io.braid.broker.fuzz;

import io.braid.controller.Command;
import io.braid.controller.state.ProposalCodec;
import io.braid.quorum.message.SubmitCommandRequest;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Decides which requests the operator may send. A cluster-wide change can legitimately lock out or throttle the well-behaved client and the fuzzer,
 * so only changes to spare resources are permitted. The check applies to the final request, after mutation. The tenant sends all other requests.
 */
final class Safeguards {
    /** The prefix of topics, users, client ids and quota prefixes on which the run does not depend. */
    static final String SPARE_PREFIX = User.PREFIX + "t.spare";

    /** A loopback address from which no client connects. */
    static final String UNUSED_ADDRESS = "127.0.0.2";

    private Safeguards() {}

    static boolean permitsOperator(ApiMessage request) {
        if (request instanceof CreateAclsRequestData acls) {
            return acls.creations().stream().allMatch(acl -> isSparePrincipal(acl.principal()));
        } else if (request instanceof DeleteAclsRequestData acls) {
            return acls.filters().stream().allMatch(filter -> isSparePrincipal(filter.principalFilter()));
        } else if (request instanceof AlterUserScramCredentialsRequestData users) {
            return users.deletions().stream().allMatch(user -> isSpare(user.name()))
                    && users.upsertions().stream().allMatch(user -> isSpare(user.name()));
        } else if (request instanceof AlterClientQuotasRequestData quotas) {
            return quotas.validateOnly()
                    || quotas.entries().stream()
                            .flatMap(entry -> entry.entity().stream())
                            .allMatch(entity ->
                                    isSpare(entity.entityName()) || UNUSED_ADDRESS.equals(entity.entityName()));
        } else if (request instanceof AlterConfigsRequestData configs) {
            return configs.validateOnly()
                    || configs.resources().stream().allMatch(resource -> isSpare(resource.resourceName()));
        } else if (request instanceof IncrementalAlterConfigsRequestData configs) {
            return configs.validateOnly()
                    || configs.resources().stream().allMatch(resource -> isSpare(resource.resourceName()));
        } else if (request instanceof UnregisterBrokerRequestData broker) {
            return broker.brokerId() != FuzzedNode.ID;
        } else if (request instanceof SubmitCommandRequest submit) {
            return permitsOperator(submit.proposal());
        }
        return request instanceof UpdateFeaturesRequestData
                || request instanceof AddRaftVoterRequestData // a standalone node rejects changes of its quorum
                || request instanceof RemoveRaftVoterRequestData
                || request instanceof ElectLeadersRequestData
                || request instanceof AlterPartitionReassignmentsRequestData
                || request instanceof WriteTxnMarkersRequestData;
    }

    private static boolean permitsOperator(byte[] proposal) {
        Command command;
        try {
            command = ProposalCodec.decode(proposal).command();
        } catch (RuntimeException malformed) {
            return true; // the node uses the same decoder, so it cannot execute the command either
        }
        return (command instanceof Command.CordonBroker cordon && cordon.brokerId() != FuzzedNode.ID)
                || (command instanceof Command.UnregisterBroker unregister && unregister.brokerId() != FuzzedNode.ID)
                || command instanceof Command.AlterPool
                || command instanceof Command.ElectLeaders
                || command instanceof Command.MoveShards;
    }

    private static boolean isSparePrincipal(String principal) {
        return principal != null && principal.startsWith("User:" + SPARE_PREFIX);
    }

    private static boolean isSpare(String name) {
        return name != null && name.startsWith(SPARE_PREFIX);
    }
}
