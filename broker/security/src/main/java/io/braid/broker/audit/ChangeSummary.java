package io.braid.broker.audit;

import io.braid.broker.operator.OperatorResponse;
import io.braid.controller.state.ProposalCodec;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.VendorMessage;
import io.braid.protocol.page.DeletePrefixResponse;
import io.braid.quorum.message.SubmitCommandRequest;
import io.braid.quorum.message.SubmitCommandResponse;
import java.util.Collection;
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

    private static final Map<Class<?>, Function<ApiMessage, String>> KAFKA_REQUESTS = Map.ofEntries(
            row(CreateTopicsRequestData.class, create -> list(create.topics(), topic -> topic.name())),
            row(
                    DeleteTopicsRequestData.class,
                    delete -> delete.topics().isEmpty()
                            ? list(delete.topicNames(), name -> name)
                            : list(
                                    delete.topics(),
                                    topic -> topic.name() == null
                                            ? topic.topicId().toString()
                                            : topic.name())),
            row(
                    CreatePartitionsRequestData.class,
                    grow -> list(grow.topics(), topic -> topic.name() + " to " + topic.count())),
            row(DeleteRecordsRequestData.class, delete -> list(delete.topics(), topic -> topic.name())),
            row(DeleteGroupsRequestData.class, delete -> list(delete.groupsNames(), name -> name)),
            row(
                    OffsetDeleteRequestData.class,
                    delete -> delete.groupId() + ": " + list(delete.topics(), topic -> topic.name())),
            row(
                    AlterShareGroupOffsetsRequestData.class,
                    alter -> alter.groupId() + ": " + list(alter.topics(), topic -> topic.topicName())),
            row(
                    DeleteShareGroupOffsetsRequestData.class,
                    delete -> delete.groupId() + ": " + list(delete.topics(), topic -> topic.topicName())),
            row(
                    CreateAclsRequestData.class,
                    create -> list(
                            create.creations(),
                            acl -> acl(
                                    acl.principal(),
                                    acl.permissionType(),
                                    acl.operation(),
                                    acl.resourceType(),
                                    acl.resourcePatternType(),
                                    acl.resourceName(),
                                    acl.host()))),
            row(
                    DeleteAclsRequestData.class,
                    delete -> list(
                            delete.filters(),
                            acl -> acl(
                                    acl.principalFilter(),
                                    acl.permissionType(),
                                    acl.operation(),
                                    acl.resourceTypeFilter(),
                                    acl.patternTypeFilter(),
                                    acl.resourceNameFilter(),
                                    acl.hostFilter()))),
            row(
                    WriteTxnMarkersRequestData.class,
                    end -> list(
                            end.markers(),
                            marker -> (marker.transactionResult() ? "commit" : "abort") + " producer "
                                    + marker.producerId()
                                    + " in "
                                    + list(
                                            marker.topics(),
                                            topic -> topic.name() + " ["
                                                    + list(topic.partitionIndexes(), String::valueOf) + "]"))),
            row(
                    AlterConfigsRequestData.class,
                    alter -> list(
                            alter.resources(),
                            of -> resource(of.resourceType(), of.resourceName()) + " "
                                    + list(of.configs(), config -> config.name()))),
            row(
                    IncrementalAlterConfigsRequestData.class,
                    alter -> list(
                            alter.resources(),
                            of -> resource(of.resourceType(), of.resourceName()) + " "
                                    + list(of.configs(), config -> config.name()))),
            row(
                    AlterClientQuotasRequestData.class,
                    alter -> list(
                            alter.entries(),
                            of -> list(of.entity(), part -> part.entityType() + "=" + part.entityName()) + " "
                                    + list(of.ops(), op -> op.key() + "=" + (op.remove() ? "" : op.value())))),
            row(AlterUserScramCredentialsRequestData.class, ChangeSummary::scramUsers),
            row(
                    CreateDelegationTokenRequestData.class,
                    create -> "renewers [" + list(create.renewers(), renewer -> renewer.principalName()) + "]"),
            row(RenewDelegationTokenRequestData.class, renew -> "period " + renew.renewPeriodMs() + " ms"),
            row(ExpireDelegationTokenRequestData.class, expire -> "period " + expire.expiryTimePeriodMs() + " ms"),
            row(AlterPartitionReassignmentsRequestData.class, alter -> list(alter.topics(), topic -> topic.name())),
            row(
                    ElectLeadersRequestData.class,
                    elect -> elect.topicPartitions() == null
                            ? "all"
                            : list(elect.topicPartitions(), topic -> topic.topic())),
            row(
                    AddRaftVoterRequestData.class,
                    add -> "controller " + add.voterId() + " at "
                            + list(add.listeners(), listener -> listener.host() + ":" + listener.port())),
            row(RemoveRaftVoterRequestData.class, remove -> "controller " + remove.voterId()),
            row(
                    UpdateFeaturesRequestData.class,
                    update -> list(update.featureUpdates(), of -> of.feature() + "=" + of.maxVersionLevel())),
            row(UnregisterBrokerRequestData.class, unregister -> "broker " + unregister.brokerId()),
            row(UnregisterControllerRequestData.class, unregister -> "controller " + unregister.controllerId()),
            row(
                    AlterReplicaLogDirsRequestData.class,
                    alter ->
                            list(alter.dirs(), dir -> list(dir.topics(), topic -> topic.name()) + " to " + dir.path())),
            row(StreamsGroupTopologyDescriptionUpdateRequestData.class, update -> update.groupId()));

    private static final Map<Class<?>, Function<ApiMessage, Map<Errors, Integer>>> KAFKA_RESULTS = Map.ofEntries(
            row(CreateTopicsResponseData.class, created -> count(created.topics(), result -> result.errorCode())),
            row(DeleteTopicsResponseData.class, deleted -> count(deleted.responses(), result -> result.errorCode())),
            row(CreatePartitionsResponseData.class, grown -> count(grown.results(), result -> result.errorCode())),
            row(
                    DeleteRecordsResponseData.class,
                    deleted -> count(
                            deleted.topics().stream()
                                    .flatMap(topic -> topic.partitions().stream())
                                    .toList(),
                            result -> result.errorCode())),
            row(DeleteGroupsResponseData.class, deleted -> count(deleted.results(), result -> result.errorCode())),
            row(OffsetDeleteResponseData.class, deleted -> one(deleted.errorCode())),
            row(AlterShareGroupOffsetsResponseData.class, altered -> one(altered.errorCode())),
            row(DeleteShareGroupOffsetsResponseData.class, deleted -> one(deleted.errorCode())),
            row(CreateAclsResponseData.class, created -> count(created.results(), result -> result.errorCode())),
            row(DeleteAclsResponseData.class, deleted -> count(deleted.filterResults(), result -> result.errorCode())),
            row(
                    WriteTxnMarkersResponseData.class,
                    ended -> count(
                            ended.markers().stream()
                                    .flatMap(marker -> marker.topics().stream())
                                    .flatMap(topic -> topic.partitions().stream())
                                    .toList(),
                            result -> result.errorCode())),
            row(AlterConfigsResponseData.class, altered -> count(altered.responses(), result -> result.errorCode())),
            row(
                    IncrementalAlterConfigsResponseData.class,
                    altered -> count(altered.responses(), result -> result.errorCode())),
            row(AlterClientQuotasResponseData.class, altered -> count(altered.entries(), result -> result.errorCode())),
            row(
                    AlterUserScramCredentialsResponseData.class,
                    altered -> count(altered.results(), result -> result.errorCode())),
            row(CreateDelegationTokenResponseData.class, token -> one(token.errorCode())),
            row(RenewDelegationTokenResponseData.class, token -> one(token.errorCode())),
            row(ExpireDelegationTokenResponseData.class, token -> one(token.errorCode())),
            row(AlterPartitionReassignmentsResponseData.class, altered -> one(altered.errorCode())),
            row(ElectLeadersResponseData.class, elected -> one(elected.errorCode())),
            row(AddRaftVoterResponseData.class, added -> one(added.errorCode())),
            row(RemoveRaftVoterResponseData.class, removed -> one(removed.errorCode())),
            row(UpdateFeaturesResponseData.class, updated -> one(updated.errorCode())),
            row(UnregisterBrokerResponseData.class, unregistered -> one(unregistered.errorCode())),
            row(UnregisterControllerResponseData.class, unregistered -> one(unregistered.errorCode())),
            row(
                    AlterReplicaLogDirsResponseData.class,
                    altered -> count(
                            altered.results().stream()
                                    .flatMap(topic -> topic.partitions().stream())
                                    .toList(),
                            result -> result.errorCode())),
            row(StreamsGroupTopologyDescriptionUpdateResponseData.class, updated -> one(updated.errorCode())));

    private ChangeSummary() {}

    private static <M, R> Map.Entry<Class<?>, Function<ApiMessage, R>> row(Class<M> type, Function<M, R> summary) {
        return Map.entry(type, summary.compose(type::cast));
    }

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
        return KAFKA_REQUESTS
                .getOrDefault(request.getClass(), ChangeSummary::describeOther)
                .apply(request);
    }

    private static String describeOther(ApiMessage request) {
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

    private static String scramUsers(AlterUserScramCredentialsRequestData alter) {
        String set = list(alter.upsertions(), user -> user.name());
        String deleted = list(alter.deletions(), user -> user.name());
        return Stream.of(set.isEmpty() ? "" : "set " + set, deleted.isEmpty() ? "" : "deleted " + deleted)
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining(" "));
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
        return KAFKA_RESULTS
                .getOrDefault(response.getClass(), ChangeSummary::otherResults)
                .apply(response);
    }

    private static Map<Errors, Integer> otherResults(ApiMessage response) {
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

    private static Map<Errors, Integer> one(short code) {
        return Map.of(Errors.forCode(code), 1);
    }

    private static <T> Map<Errors, Integer> count(Collection<T> results, Function<T, Short> code) {
        return results.stream()
                .collect(Collectors.toMap(result -> Errors.forCode(code.apply(result)), r -> 1, Integer::sum));
    }
}
