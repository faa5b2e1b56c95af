package io.braid.simulation.operators;

import io.braid.broker.descriptor.ApiDescriptors;
import io.braid.protocol.Api;
import io.braid.simulation.cluster.Requests;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/** Accounts for the APIs that change state. {@link Queries} sends all others, so a new API cannot be forgotten. */
final class ApiUses {
    /** By feature: the mutating APIs that it sends. */
    static final Map<String, String> SENT = Map.ofEntries(
            Map.entry("archive", "UploadShards CreateBackup HoldBackup StartRestore EndRestore"),
            Map.entry("conditions", "Produce InitProducerId"),
            Map.entry("erasure", "Erase"),
            Map.entry("groups", "JoinGroup SyncGroup Heartbeat LeaveGroup ConsumerGroupHeartbeat DeleteGroups"),
            Map.entry("mirroring", "AlterMirror CreateAcls DeleteAcls SyncErasures"),
            Map.entry("moves", "SubmitCommand"),
            Map.entry("offsets", "AddOffsetsToTxn TxnOffsetCommit OffsetCommit OffsetDelete"),
            Map.entry(
                    "operators",
                    "CreatePartitions IncrementalAlterConfigs AlterClientQuotas UpdateFeatures ElectLeaders"),
            Map.entry(
                    "queues",
                    "ShareGroupHeartbeat ShareFetch ShareAcknowledge AlterShareGroupOffsets DeleteShareGroupOffsets RedriveQueues"),
            Map.entry("retention", "DeleteRecords"),
            Map.entry("streams", "StreamsGroupHeartbeat"),
            Map.entry(
                    "tokens",
                    "CreateDelegationToken RenewDelegationToken ExpireDelegationToken SaslHandshake SaslAuthenticate"),
            Map.entry("topics", "CreateTopics DeleteTopics"),
            Map.entry("transactions", "AddPartitionsToTxn EndTxn"));

    /** By reason: the mutating APIs that no feature sends. */
    static final Map<String, String> OMITTED = Map.of(
            "a simulated cluster has fixed members",
            "AddRaftVoter RemoveRaftVoter UnregisterBroker UnregisterController",
            "brokers reject every change that they request",
            "AlterReplicaLogDirs StreamsGroupTopologyDescriptionUpdate",
            "other requests submit the same controller commands",
            "AlterConfigs AlterPartitionReassignments DeleteTopicsByPrefix",
            "it carries HTTP requests, which are not simulated",
            "SchemaRegistry",
            "the oracle expects every erasure to complete everywhere",
            "AlterErasures",
            "a forced abort breaks the atomicity that the oracles check",
            "WriteTxnMarkers",
            "no client has a SCRAM user or a metrics subscription",
            "AlterUserScramCredentials PushTelemetry");

    private ApiUses() {}

    static List<String> mutating() {
        return Stream.concat(SENT.values().stream(), OMITTED.values().stream())
                .flatMap(names -> Stream.of(names.split(" ", -1)))
                .toList();
    }

    static List<Api> readOnly() {
        List<String> mutating = mutating();
        return ApiDescriptors.all().stream()
                .map(api -> Requests.api(api.key()))
                .filter(api -> !mutating.contains(name(api.key())))
                .toList();
    }

    static String name(short key) {
        return ApiKeys.hasId(key) ? ApiKeys.forId(key).name : Requests.api(key).name();
    }
}
