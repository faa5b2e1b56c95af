package io.braid.simulation.coordinators;

import static io.braid.simulation.coordinators.TransactionOracle.COORDINATOR;
import static io.braid.simulation.coordinators.TransactionOracle.SHARD;

import io.braid.broker.transaction.Joined;
import io.braid.broker.transaction.coordinator.TransactionStatus;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Bug;
import java.util.List;
import org.apache.kafka.common.errors.ApplicationRecoverableException;
import org.apache.kafka.common.protocol.Errors;

/** The planted bugs of transactions. */
public final class TransactionBugs {
    public static final List<Bug> ALL = List.of(
            bug(
                    "marker-lost-at-failover",
                    "a shard acknowledges transaction markers before they are committed",
                    SHARD + "ShardHost.whenCommitted",
                    call -> call.proceedWith(0, 0L)),
            bug(
                    "commit-less-durable-than-records",
                    "a commit does not wait for its markers although the coordinator's log is less durable than its records",
                    COORDINATOR + "TransactionService.isStricter",
                    call -> false),
            bug(
                    "stable-offset-past-open-transaction",
                    "read_committed consumers read up to the high watermark",
                    "log.table.TransactionTable.lastStableOffset",
                    call -> call.argument(Long.class)),
            bug(
                    "late-write-accepted",
                    "a shard accepts transactional batches that the coordinator rejected",
                    SHARD + "append.ProducerJoins.onJoined",
                    call -> {
                        if (call.argument(Joined.class).error().exception()
                                instanceof ApplicationRecoverableException) {
                            call.arguments()[1] = new Joined(Errors.NONE, 0);
                        }
                        return call.proceed();
                    }),
            bug(
                    "decision-forgotten",
                    "a new coordinator loses the last decision, which some shards have already applied",
                    COORDINATOR + "TransactionCore.apply",
                    call -> TransactionOracle.stateOf(call)
                                    .filter(TransactionBugs::isOpen)
                                    .isPresent()
                            ? call.proceed()
                            : null));

    private TransactionBugs() {}

    private static Bug bug(String name, String description, String target, Probes.Probe probe) {
        return new Bug(name, description, "transactions", cluster -> Probes.around("io.braid." + target, probe));
    }

    private static boolean isOpen(Object state) {
        return Probes.read(state, "status", TransactionStatus.class) == TransactionStatus.ONGOING;
    }
}
