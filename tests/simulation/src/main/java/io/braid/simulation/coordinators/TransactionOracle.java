package io.braid.simulation.coordinators;

import io.braid.broker.shard.append.AppendTask;
import io.braid.broker.shard.append.TransactionalWriter;
import io.braid.broker.shard.replica.ShardReplica;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.log.SharedLog;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.Errors;

/** Checks the promises between coordinators and shards when they are made, because few broken ones cost a record. */
final class TransactionOracle extends Actor {
    static final String COORDINATOR = "broker.transaction.coordinator.";
    static final String SHARD = "broker.shard.";

    private final Set<Admission> admissions = new HashSet<>();
    private final Map<Long, TransactionEnd> announced = new HashMap<>();

    private record Admission(long producerId, short epoch, int shard) {}

    TransactionOracle(Cluster cluster) {
        super(cluster);
    }

    void install() {
        cluster.probes.after(
                COORDINATOR + "TransactionStates.apply",
                (machine, call, result) -> stateOf(call).ifPresent(this::onState));
        cluster.probes.after(
                COORDINATOR + "TransactionCore.onLoaded", (machine, call, result) -> onLoaded(call.self()));
        cluster.probes.after(SHARD + "append.TransactionParticipant.stage", (machine, call, result) -> onBatches(call));
        cluster.probes.after(SHARD + "append.TransactionParticipant.end", (machine, call, result) -> {
            TransactionEnd end = call.argument(TransactionEnd.class);
            if (end.stamp() != TransactionEnd.ANY_STAMP) {
                announced.put(end.producerId(), end);
            }
        });
        Probes.around("io.braid." + SHARD + "append.TransactionParticipant.append", this::appendMarkers);
    }

    static Optional<?> stateOf(Probes.Call apply) {
        return Probes.read(apply.arguments()[0], "state", Optional.class);
    }

    private void onState(Object state) {
        for (int shard : Probes.read(state, "participants.shards", int[].class)) {
            admissions.add(new Admission(
                    Probes.read(state, "producerId", Long.class),
                    Probes.read(state, "producerEpoch", Short.class),
                    shard));
        }
    }

    private void onBatches(Probes.Call call) {
        TransactionalWriter writer = call.argument(AppendTask.class).writer().orElseThrow();
        int shard = call.field("host.shardId", Integer.class);
        Admission needed = new Admission(writer.producerId(), writer.producerEpoch(), shard);
        world.check(
                admissions.contains(needed),
                "a transaction accepts no records after its end",
                () -> "no coordinator granted " + needed);
    }

    private void onLoaded(Object core) {
        // Stamps reveal a deposed coordinator, whose log may be stale. They may have gaps, so drawing one changes
        // nothing.
        long stamp = Probes.read(core, "stamps", LongSupplier.class).getAsLong();
        for (Object state : Probes.read(core, "states.byId", Map.class).values()) {
            TransactionEnd end = announced.get(Probes.read(state, "producerId", Long.class));
            world.tally.count("transactional ids loaded");
            world.check(
                    end == null
                            || end.stamp() > stamp
                            || Probes.read(state, "producerEpoch", Short.class) >= end.producerEpoch(),
                    "decisions survive failovers",
                    () -> "a coordinator loaded " + state + " after a shard received " + end);
        }
    }

    @SuppressWarnings("unchecked")
    private Object appendMarkers(Probes.Call call) throws Throwable {
        ShardReplica replica = call.field("replica", ShardReplica.class);
        SharedLog log = call.field("log", SharedLog.class);
        Consumer<Errors> response = call.argument(Consumer.class);
        long[] endLsn = {Long.MAX_VALUE};
        Consumer<Errors> check = error -> world.check(
                error != Errors.NONE || replica.commitLsn() >= Math.min(endLsn[0], log.nextLsn()),
                "acknowledged markers are committed",
                () -> call.argument(TransactionEnd.class) + " is above the commit LSN " + replica.commitLsn());
        call.arguments()[call.arguments().length - 1] = check.andThen(response);
        call.proceed();
        endLsn[0] = log.nextLsn();
        return null;
    }
}
