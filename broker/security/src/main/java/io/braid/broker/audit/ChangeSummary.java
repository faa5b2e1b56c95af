package io.braid.broker.audit;

import io.braid.broker.operator.OperatorResponse;
import io.braid.controller.ProposalCodec;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.VendorMessage;
import io.braid.protocol.page.DeletePrefixResponse;
import io.braid.quorum.message.SubmitCommandRequest;
import io.braid.quorum.message.SubmitCommandResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UnregisterControllerResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Summarizes administrative requests and their results for the audit log. Configuration values and the HMACs of
 * delegation tokens are omitted because they can be secrets. Stateless.
 */
final class ChangeSummary {
    /** The maximum number of resources listed for one request. */
    private static final int MAX_LISTED = 20;

    private ChangeSummary() {}

    static String of(ApiMessage request) {
        return describe(request) + (isValidateOnly(request) ? " (validate only)" : "");
    }

    private static boolean isValidateOnly(ApiMessage request) {
        return (request instanceof IncrementalAlterConfigsRequestData alter && alter.validateOnly())
                || (request instanceof AlterConfigsRequestData replace && replace.validateOnly())
                || (request instanceof AlterClientQuotasRequestData quotas && quotas.validateOnly())
                || (request instanceof CreateTopicsRequestData create && create.validateOnly())
                || (request instanceof CreatePartitionsRequestData grow && grow.validateOnly());
    }

    private static String describe(ApiMessage request) {
        if (request instanceof CreateTopicsRequestData create) {
            return list(create.topics(), topic -> topic.name());
        }
        if (request instanceof DeleteTopicsRequestData delete) {
            return delete.topics().isEmpty()
                    ? list(delete.topicNames(), name -> name)
                    : list(
                            delete.topics(),
                            topic -> topic.name() == null ? topic.topicId().toString() : topic.name());
        }
        if (request instanceof CreatePartitionsRequestData grow) {
            return list(grow.topics(), topic -> topic.name() + " to " + topic.count());
        }
        if (request instanceof DeleteRecordsRequestData delete) {
            return list(delete.topics(), topic -> topic.name());
        }
        if (request instanceof DeleteGroupsRequestData delete) {
            return list(delete.groupsNames(), name -> name);
        }
        if (request instanceof OffsetDeleteRequestData delete) {
            return delete.groupId() + ": " + list(delete.topics(), topic -> topic.name());
        }
        if (request instanceof AlterShareGroupOffsetsRequestData alter) {
            return alter.groupId() + ": " + list(alter.topics(), topic -> topic.topicName());
        }
        if (request instanceof DeleteShareGroupOffsetsRequestData delete) {
            return delete.groupId() + ": " + list(delete.topics(), topic -> topic.topicName());
        }
        if (request instanceof CreateAclsRequestData create) {
            return list(
                    create.creations(),
                    acl -> acl(
                            acl.principal(),
                            acl.permissionType(),
                            acl.operation(),
                            acl.resourceType(),
                            acl.resourcePatternType(),
                            acl.resourceName(),
                            acl.host()));
        }
        if (request instanceof DeleteAclsRequestData delete) {
            return list(
                    delete.filters(),
                    acl -> acl(
                            acl.principalFilter(),
                            acl.permissionType(),
                            acl.operation(),
                            acl.resourceTypeFilter(),
                            acl.patternTypeFilter(),
                            acl.resourceNameFilter(),
                            acl.hostFilter()));
        }
        if (request instanceof WriteTxnMarkersRequestData end) {
            return list(
                    end.markers(),
                    marker -> (marker.transactionResult() ? "commit" : "abort") + " producer " + marker.producerId()
                            + " in "
                            + list(
                                    marker.topics(),
                                    topic -> topic.name() + " [" + list(topic.partitionIndexes(), String::valueOf)
                                            + "]"));
        }
        return ofSettings(request);
    }

    private static String ofSettings(ApiMessage request) {
        if (request instanceof AlterConfigsRequestData alter) {
            return list(
                    alter.resources(),
                    of -> resource(of.resourceType(), of.resourceName()) + " "
                            + list(of.configs(), config -> config.name()));
        }
        if (request instanceof IncrementalAlterConfigsRequestData alter) {
            return list(
                    alter.resources(),
                    of -> resource(of.resourceType(), of.resourceName()) + " "
                            + list(of.configs(), config -> config.name()));
        }
        if (request instanceof AlterClientQuotasRequestData alter) {
            return list(
                    alter.entries(),
                    of -> list(of.entity(), part -> part.entityType() + "=" + part.entityName()) + " "
                            + list(of.ops(), op -> op.key() + "=" + (op.remove() ? "" : op.value())));
        }
        if (request instanceof AlterUserScramCredentialsRequestData alter) {
            String set = list(alter.upsertions(), user -> user.name());
            String deleted = list(alter.deletions(), user -> user.name());
            return Stream.of(set.isEmpty() ? "" : "set " + set, deleted.isEmpty() ? "" : "deleted " + deleted)
                    .filter(text -> !text.isEmpty())
                    .collect(Collectors.joining(" "));
        }
        if (request instanceof CreateDelegationTokenRequestData create) {
            return "renewers [" + list(create.renewers(), renewer -> renewer.principalName()) + "]";
        }
        if (request instanceof RenewDelegationTokenRequestData renew) {
            return "period " + renew.renewPeriodMs() + " ms";
        }
        if (request instanceof ExpireDelegationTokenRequestData expire) {
            return "period " + expire.expiryTimePeriodMs() + " ms";
        }
        if (request instanceof AlterPartitionReassignmentsRequestData alter) {
            return list(alter.topics(), topic -> topic.name());
        }
        if (request instanceof ElectLeadersRequestData elect) {
            return elect.topicPartitions() == null ? "all" : list(elect.topicPartitions(), topic -> topic.topic());
        }
        if (request instanceof AddRaftVoterRequestData add) {
            return "controller " + add.voterId() + " at "
                    + list(add.listeners(), listener -> listener.host() + ":" + listener.port());
        }
        if (request instanceof RemoveRaftVoterRequestData remove) {
            return "controller " + remove.voterId();
        }
        if (request instanceof UpdateFeaturesRequestData update) {
            return list(update.featureUpdates(), of -> of.feature() + "=" + of.maxVersionLevel());
        }
        if (request instanceof UnregisterBrokerRequestData unregister) {
            return "broker " + unregister.brokerId();
        }
        if (request instanceof UnregisterControllerRequestData unregister) {
            return "controller " + unregister.controllerId();
        }
        if (request instanceof AlterReplicaLogDirsRequestData alter) {
            return list(alter.dirs(), dir -> list(dir.topics(), topic -> topic.name()) + " to " + dir.path());
        }
        if (request instanceof StreamsGroupTopologyDescriptionUpdateRequestData update) {
            return update.groupId();
        }
        if (request instanceof SubmitCommandRequest submit) {
            try {
                return ProposalCodec.decode(submit.proposal()).command().toString();
            } catch (MalformedException e) {
                return "no command";
            }
        }
        return request instanceof VendorMessage vendor
                ? vendor.summary()
                : request.getClass().getSimpleName();
    }

    private static <T> String list(Collection<T> all, Function<T, String> name) {
        String text = all.stream().limit(MAX_LISTED).map(name).collect(Collectors.joining(", "));
        return all.size() > MAX_LISTED ? text + " and " + (all.size() - MAX_LISTED) + " more" : text;
    }

    private static String acl(
            String principal, byte permission, byte operation, byte type, byte patternType, String name, String host) {
        return principal + " " + AclPermissionType.fromCode(permission) + " " + AclOperation.fromCode(operation) + " "
                + ResourceType.fromCode(type) + " " + PatternType.fromCode(patternType) + " " + name + " from " + host;
    }

    private static String resource(byte type, String name) {
        return ConfigResource.Type.forId(type) + " " + name;
    }

    /** Returns the addition to a request's summary that names a created resource whose name the broker chose. */
    static String created(ApiMessage response) {
        return response instanceof CreateDelegationTokenResponseData token
                        && !token.tokenId().isEmpty()
                ? " token " + token.tokenId() + " owner " + token.principalName()
                : "";
    }

    /** Counts the error codes in a response. Returns an empty map if the response reports no results. */
    static Map<Errors, Integer> results(ApiMessage response) {
        if (response instanceof CreateTopicsResponseData created) {
            return count(created.topics(), result -> result.errorCode());
        }
        if (response instanceof DeleteTopicsResponseData deleted) {
            return count(deleted.responses(), result -> result.errorCode());
        }
        if (response instanceof CreatePartitionsResponseData grown) {
            return count(grown.results(), result -> result.errorCode());
        }
        if (response instanceof DeleteRecordsResponseData deleted) {
            return count(
                    deleted.topics().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .toList(),
                    result -> result.errorCode());
        }
        if (response instanceof DeleteGroupsResponseData deleted) {
            return count(deleted.results(), result -> result.errorCode());
        }
        if (response instanceof OffsetDeleteResponseData deleted) {
            return count(List.of(deleted), result -> result.errorCode());
        }
        if (response instanceof AlterShareGroupOffsetsResponseData altered) {
            return count(List.of(altered), result -> result.errorCode());
        }
        if (response instanceof DeleteShareGroupOffsetsResponseData deleted) {
            return count(List.of(deleted), result -> result.errorCode());
        }
        if (response instanceof CreateAclsResponseData created) {
            return count(created.results(), result -> result.errorCode());
        }
        if (response instanceof DeleteAclsResponseData deleted) {
            return count(deleted.filterResults(), result -> result.errorCode());
        }
        if (response instanceof WriteTxnMarkersResponseData ended) {
            return count(
                    ended.markers().stream()
                            .flatMap(marker -> marker.topics().stream())
                            .flatMap(topic -> topic.partitions().stream())
                            .toList(),
                    result -> result.errorCode());
        }
        return resultsOfSettings(response);
    }

    private static Map<Errors, Integer> resultsOfSettings(ApiMessage response) {
        if (response instanceof AlterConfigsResponseData altered) {
            return count(altered.responses(), result -> result.errorCode());
        }
        if (response instanceof IncrementalAlterConfigsResponseData altered) {
            return count(altered.responses(), result -> result.errorCode());
        }
        if (response instanceof AlterClientQuotasResponseData altered) {
            return count(altered.entries(), result -> result.errorCode());
        }
        if (response instanceof AlterUserScramCredentialsResponseData altered) {
            return count(altered.results(), result -> result.errorCode());
        }
        if (response instanceof CreateDelegationTokenResponseData token) {
            return Map.of(Errors.forCode(token.errorCode()), 1);
        }
        if (response instanceof RenewDelegationTokenResponseData token) {
            return Map.of(Errors.forCode(token.errorCode()), 1);
        }
        if (response instanceof ExpireDelegationTokenResponseData token) {
            return Map.of(Errors.forCode(token.errorCode()), 1);
        }
        if (response instanceof AlterPartitionReassignmentsResponseData altered) {
            return count(List.of(altered), result -> result.errorCode());
        }
        if (response instanceof ElectLeadersResponseData elected) {
            return count(List.of(elected), result -> result.errorCode());
        }
        if (response instanceof AddRaftVoterResponseData added) {
            return count(List.of(added), result -> result.errorCode());
        }
        if (response instanceof RemoveRaftVoterResponseData removed) {
            return count(List.of(removed), result -> result.errorCode());
        }
        if (response instanceof UpdateFeaturesResponseData updated) {
            return count(List.of(updated), result -> result.errorCode());
        }
        if (response instanceof UnregisterBrokerResponseData unregistered) {
            return count(List.of(unregistered), result -> result.errorCode());
        }
        if (response instanceof UnregisterControllerResponseData unregistered) {
            return count(List.of(unregistered), result -> result.errorCode());
        }
        if (response instanceof AlterReplicaLogDirsResponseData altered) {
            return count(
                    altered.results().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .toList(),
                    result -> result.errorCode());
        }
        if (response instanceof StreamsGroupTopologyDescriptionUpdateResponseData updated) {
            return count(List.of(updated), result -> result.errorCode());
        }
        if (response instanceof DeletePrefixResponse deleted) {
            return deleted.error() == Errors.NONE
                    ? Map.of(Errors.NONE, deleted.deleted(), Errors.TOPIC_AUTHORIZATION_FAILED, deleted.denied())
                    : Map.of(deleted.error(), 1);
        }
        if (response instanceof OperatorResponse altered) {
            return Map.of(altered.error(), 1);
        }
        return response instanceof SubmitCommandResponse submitted
                ? Map.of(submitted.result().error(), 1)
                : Map.of();
    }

    private static <T> Map<Errors, Integer> count(Collection<T> results, Function<T, Short> code) {
        return results.stream()
                .collect(Collectors.toMap(result -> Errors.forCode(code.apply(result)), r -> 1, Integer::sum));
    }
}
