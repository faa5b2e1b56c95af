package io.braid.controller;

import io.braid.image.ClusterImage;
import io.braid.image.CreationStamps;
import io.braid.image.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/** Dispatches commands to decisions, which are pure functions of the command, the image and the Raft index. */
final class Decisions {
    private Decisions() {}

    static Decision decide(Command command, ClusterImage image, long index) {
        Decision alone = UncleanElections.follow(command, decideAlone(command, image, index), image);
        Decision covered = ViewShards.follow(alone, image);
        return stampAdditions(QueueStateShards.follow(ViewReplicas.follow(covered, image), image), image);
    }

    /** No command both adds partitions to a topic and changes its configs. */
    private static Decision stampAdditions(Decision decision, ClusterImage image) {
        List<MetadataRecord> stamps = new ArrayList<>();
        for (MetadataRecord record : decision.records()) {
            if (record instanceof MetadataRecord.PartitionsAdded added
                    && image.metadataVersion() >= MetadataVersion.GROUP_STARTS) {
                image.topic(added.topicId())
                        .filter(topic -> !topic.internal())
                        .ifPresent(topic -> stamps.add(new MetadataRecord.TopicConfigsChanged(
                                topic.id(), CreationStamps.withAddition(topic, image))));
            }
        }
        return stamps.isEmpty()
                ? decision
                : new Decision(
                        Stream.concat(decision.records().stream(), stamps.stream())
                                .toList(),
                        decision.result());
    }

    static Decision decideAlone(Command command, ClusterImage image, long index) {
        if (command instanceof Command.CreateCluster create) {
            return createCluster(create, image);
        }
        if (image.clusterId().isEmpty()) {
            return Decision.unchanged(
                    CommandResult.failed(Errors.INVALID_REQUEST, "the cluster has not been created yet"));
        }
        if (command instanceof Command.RaiseMetadataVersion raise) {
            return raise(raise, image);
        }
        if (command instanceof Command.RegisterBroker register) {
            return BrokerDecisions.register(register, image, index);
        }
        if (command instanceof Command.UnfenceBroker unfence) {
            return BrokerDecisions.unfence(unfence, image);
        }
        if (command instanceof Command.FenceBroker fence) {
            return BrokerDecisions.fence(fence, image);
        }
        if (command instanceof Command.UnregisterBroker unregister) {
            return BrokerDecisions.unregister(unregister, image);
        }
        if (command instanceof Command.CreateTopics create) {
            return new TopicCreation(create, image).decide();
        }
        if (command instanceof Command.DeleteTopics delete) {
            return TopicDecisions.delete(delete, image);
        }
        if (command instanceof Command.DeleteEmptyTopics delete) {
            return TopicDecisions.delete(delete, image);
        }
        if (command instanceof Command.CreatePartitions grow) {
            return TopicDecisions.grow(grow, image, topic -> MirrorDecisions.rejectIfMirrored(topic)
                    .or(() -> PlacementEpochs.rejectGrowth(topic)));
        }
        if (command instanceof Command.AlterConfigs alter) {
            return ConfigDecisions.alter(
                    alter, image, (topic, configs) -> MirrorDecisions.rejectIfOverwritten(topic, configs, image));
        }
        if (command instanceof Command.AlterAcls alter) {
            return AclDecisions.alter(alter, image);
        }
        if (command instanceof Command.CreateDelegationToken create) {
            return DelegationTokenDecisions.create(create, image);
        }
        if (command instanceof Command.SetDelegationTokenExpiry set) {
            return DelegationTokenDecisions.setExpiry(set, image);
        }
        if (command instanceof Command.DeleteDelegationTokens delete) {
            return DelegationTokenDecisions.delete(delete, image);
        }
        if (command instanceof Command.AllocateProducerIds allocate) {
            return BrokerDecisions.allocateProducerIds(allocate, image);
        }
        if (command instanceof Command.AlterShard alter) {
            return ShardDecisions.alter(alter, image);
        }
        if (command instanceof Command.AlterShards alter) {
            return ShardDecisions.alter(alter, image);
        }
        if (command instanceof Command.ElectLeaders elect) {
            return Elections.decide(elect, image);
        }
        if (command instanceof Command.RecoverShard recover) {
            return ShardDecisions.recover(recover, image);
        }
        if (command instanceof Command.AlterPool alter) {
            return PoolDecisions.alter(alter, image);
        }
        if (command instanceof Command.MoveShards move) {
            return MoveDecisions.move(move, image);
        }
        if (command instanceof Command.MovePartitions move) {
            return PartitionMoves.decide(move, image);
        }
        if (command instanceof Command.RemoveShards remove) {
            return UnusedShards.remove(remove, image);
        }
        if (command instanceof Command.DemoteBroker demote) {
            return Demotion.decide(demote, image);
        }
        if (command instanceof Command.CordonBroker cordon) {
            return BrokerDecisions.cordon(cordon, image);
        }
        if (command instanceof Command.AlterControllers alter) {
            return ControllerDecisions.alter(alter, image);
        }
        if (command instanceof Command.AlterRestore alter) {
            return RestoreDecisions.alter(alter, image);
        }
        if (command instanceof Command.CreateRestoredTopics create) {
            return RestoreDecisions.create(create, image);
        }
        if (command instanceof Command.AlterErasure alter) {
            return ErasureDecisions.alter(alter, image, index);
        }
        if (command instanceof Command.ReportErasures report) {
            return ErasureDecisions.report(report, image);
        }
        if (command instanceof Command.AlterStandby alter) {
            return ErasureDecisions.alter(alter.standby(), image);
        }
        if (command instanceof Command.AlterSchemas alter) {
            return SchemaDecisions.decide(alter, image);
        }
        if (command instanceof Command.Mirror mirror) {
            return MirrorDecisions.decide(mirror, image, index);
        }
        throw new IllegalStateException("no decision for " + command.getClass().getSimpleName());
    }

    private static Decision createCluster(Command.CreateCluster create, ClusterImage image) {
        if (!image.clusterId().isEmpty()) {
            return Decision.unchanged(CommandResult.done(0));
        }
        if (create.clusterId().isEmpty() || create.metadataVersion() < MetadataVersion.MIN) {
            return Decision.unchanged(
                    CommandResult.failed(Errors.INVALID_REQUEST, "the cluster id or metadata version is missing"));
        }
        return new Decision(
                List.of(new MetadataRecord.ClusterCreated(create.clusterId(), create.metadataVersion())),
                CommandResult.done(0));
    }

    private static Decision raise(Command.RaiseMetadataVersion raise, ClusterImage image) {
        short level = raise.metadataVersion();
        if (level == image.metadataVersion()) {
            return Decision.unchanged(CommandResult.done(level));
        }
        String problem = level < image.metadataVersion()
                ? "the level is already " + image.metadataVersion() + " and cannot be lowered"
                : BrokerDecisions.unsupportedBy(level, image);
        return problem.isEmpty()
                ? new Decision(BalancerUpgrade.records(level, image), CommandResult.done(level))
                : Decision.unchanged(CommandResult.failed(
                        Errors.FEATURE_UPDATE_FAILED, MetadataVersion.FEATURE + " " + level + ": " + problem));
    }
}
