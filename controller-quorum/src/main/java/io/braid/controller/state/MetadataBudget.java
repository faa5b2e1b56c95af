package io.braid.controller.state;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.ConfigChange;
import io.braid.controller.Limits;
import io.braid.controller.MirrorChange;
import io.braid.controller.MoveStep;
import io.braid.controller.SchemaChange;
import io.braid.controller.SchemaCopy;
import io.braid.image.ClusterImage;
import io.braid.image.Footprint;
import io.braid.image.Restore;
import io.braid.image.config.ConfigResourceType;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/**
 * Limits the heap that topics, configs, users, quotas, ACLs, delegation tokens and schemas use. The active controller checks commands before it
 * proposes them, so replay and replication never fail, and controllers may have different limits. Thread-safe.
 *
 * <p>From {@code metadata.version} 15, topics that are stored in files count fully up to 64 MiB, and with 1/64 of their
 * size beyond that. The heap holds only the latest 100,000 new or changed ones, and a cache.
 */
public final class MetadataBudget {
    /** The name of the setting, for error messages. */
    public static final String SETTING = "metadata.max.heap.percent";

    /**
     * The fraction of the budget that tenants may use. The rest is reserved for commands that require cluster
     * permissions, so that an administrator can still restrict a tenant.
     */
    private static final double TENANT_SHARE = 0.9;

    private final LongSupplier maxBytes;
    private final AtomicLong proposedBytes = new AtomicLong();

    public MetadataBudget(LongSupplier maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Calls {@code propose} unless the command would exceed the budget. A command that adds nothing always passes. */
    public CompletableFuture<CommandResult> admit(
            Proposal proposal, MetadataState state, Supplier<CompletableFuture<CommandResult>> propose) {
        Command command = proposal.command();
        long limit = (long) (maxBytes.getAsLong() * (isTenantCommand(command) ? TENANT_SHARE : 1));
        long used = state.image().footprint() + proposedBytes.get();
        long estimate = estimate(command);
        // Computing the exact growth decides the command an extra time, which is worthwhile only near the limit.
        long growth = estimate == 0 || used + estimate <= limit ? estimate : Math.max(0, growth(proposal, state));
        if (growth > 0 && used + growth > limit) {
            return CompletableFuture.completedFuture(
                    CommandResult.failed(
                            Errors.POLICY_VIOLATION,
                            "the cluster's metadata uses " + used + " bytes, and " + growth
                                    + " more would exceed the limit of " + limit + " bytes (" + SETTING
                                    + " or state.max.heap.percent); delete topics, configs or ACLs, or increase the heap of all nodes"));
        }
        proposedBytes.addAndGet(growth);
        return propose.get().whenComplete((result, failure) -> proposedBytes.addAndGet(-growth));
    }

    /** Returns the most bytes that a command can add, or 0 if it requires cluster permissions. */
    public static long tenantBytes(Command command) {
        return isTenantCommand(command) ? estimate(command) : 0;
    }

    private static long growth(Proposal proposal, MetadataState state) {
        ClusterImage before = state.image();
        return state.apply(before.version() + 1, proposal).state().image().footprint() - before.footprint();
    }

    private static boolean isTenantCommand(Command command) {
        return command instanceof Command.AlterConfigs alter
                ? alter.changes().stream()
                        .map(ConfigChange::resourceType)
                        .anyMatch(type -> type == ConfigResourceType.TOPIC.id()
                                || type == ConfigResourceType.PREFIX_RULE.id()
                                || type == ConfigResourceType.QUEUE_SUBSCRIPTIONS.id()
                                || type == ConfigResourceType.GROUP.id())
                : !(command instanceof Command.AlterAcls || command instanceof Command.MovePartitions);
    }

    /** Estimates the most bytes that a command can add, without reading the state. */
    private static long estimate(Command command) {
        if (command instanceof Command.CreateTopics create) {
            return create.topics().stream()
                    .filter(topic -> !topic.internal() || topic.name().startsWith(Restore.STAGED))
                    .mapToLong(topic -> Footprint.ofTopic(topic.name(), topic.configs())
                            + Footprint.ofShapes(1)
                            + Footprint.ofRelocations(topic.assignment().size()))
                    .sum();
        } else if (command instanceof Command.CreatePartitions grow) {
            return Footprint.ofPlacements(grow.topics().size())
                    + Footprint.ofShapes(grow.topics().size())
                    + grow.topics().stream()
                            .mapToLong(topic ->
                                    Footprint.ofRelocations(topic.assignment().size()))
                            .sum();
        } else if (command instanceof Command.MovePartitions move) {
            // The later steps always pass, so a move can complete in a full cluster.
            return move.steps().stream().filter(MoveStep::isRequest).count() * Footprint.ofMove();
        } else if (command instanceof Command.AlterConfigs alter) {
            return alter.changes().stream().mapToLong(MetadataBudget::estimate).sum();
        } else if (command instanceof Command.CreateRestoredTopics restored) {
            return estimate(restored.create());
        } else if (command instanceof Command.Mirror mirror) {
            return estimate(mirror.change());
        } else if (command instanceof Command.AlterSchemas alter) {
            return estimate(alter.change());
        } else if (command instanceof Command.AlterErasure alter
                && alter.previous().isEmpty()) {
            return alter.erasure().bytes();
        } else if (command instanceof Command.CreateDelegationToken create) {
            return Footprint.of(create.token());
        } else if (command instanceof Command.AlterAcls alter && alter.present()) {
            return alter.acls().stream()
                    .mapToLong(acl -> Footprint.ofGrant(
                            acl.entry().principal(), acl.pattern().name(), 1))
                    .sum();
        }
        return 0;
    }

    /** Promotions and faults always pass: they are bounded, and a failover must work in a full cluster. */
    private static long estimate(MirrorChange change) {
        if (change instanceof MirrorChange.CreateMirroredTopics copies) {
            return estimate(copies.create());
        } else if (change instanceof MirrorChange.Sync sync) {
            return estimate(sync.command());
        }
        return change instanceof MirrorChange.CreateLink ? Limits.MAX_MIRROR_SOURCE_BYTES : 0;
    }

    private static long estimate(SchemaChange change) {
        if (change instanceof SchemaChange.Register register) {
            return Footprint.ofSchemaVersion(register.subject()) + Footprint.of(register.schema());
        } else if (change instanceof SchemaChange.Import imported) {
            return Footprint.ofSchemaVersion(imported.subject()) + Footprint.of(imported.schema());
        } else if (change instanceof SchemaChange.Copy copy) {
            return copy.copies().stream().mapToLong(SchemaCopy::bytes).sum();
        }
        return change instanceof SchemaChange.Configure set ? Footprint.ofResource(set.subject(), set.settings()) : 0;
    }

    private static long estimate(ConfigChange change) {
        if (change.is(ConfigResourceType.STORE_CLAIMS)) {
            return 0; // Claims are bounded, and uploads must work in a full cluster.
        }
        long shape = change.is(ConfigResourceType.TOPIC) ? Footprint.ofShapes(1) : 0;
        return change.operations().stream()
                .filter(operation -> operation.kind() != ConfigChange.Kind.DELETE)
                .mapToLong(operation -> shape
                        + Footprint.ofResource(
                                change.resourceName(),
                                Map.of(operation.key(), operation.inherited() + operation.value())))
                .sum();
    }
}
