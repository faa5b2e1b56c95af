package io.braid.simulation.run;

import io.braid.simulation.archive.ArchiveBugs;
import io.braid.simulation.cluster.Bug;
import io.braid.simulation.coordinators.TransactionBugs;
import io.braid.simulation.erasure.ErasureBugs;
import io.braid.simulation.keys.KeyWorkload;
import io.braid.simulation.live.LiveWorkload;
import io.braid.simulation.live.ProjectionWorkload;
import io.braid.simulation.live.TransferWorkload;
import io.braid.simulation.mirror.MirrorBugs;
import io.braid.simulation.mqtt.MqttBugs;
import io.braid.simulation.queues.QueueBugs;
import io.braid.simulation.records.ConditionWorkload;
import io.braid.simulation.records.SchemaWorkload;
import io.braid.simulation.replication.DamageBugs;
import io.braid.simulation.replication.JournalBugs;
import io.braid.simulation.replication.ReplicationBugs;
import io.braid.simulation.topics.MoveWorkload;
import io.braid.simulation.views.ViewWorkload;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The planted bugs of all features. */
public final class Bugs {
    private Bugs() {}

    public static List<Bug> all() {
        List<Bug> all = new ArrayList<>(List.of(Bug.NONE));
        all.addAll(MoveWorkload.BUGS);
        all.addAll(ViewWorkload.BUGS);
        all.addAll(ReplicationBugs.ALL);
        all.addAll(DamageBugs.ALL);
        all.addAll(JournalBugs.ALL);
        all.addAll(QueueBugs.all());
        all.addAll(MirrorBugs.all());
        all.addAll(ArchiveBugs.ALL);
        all.addAll(TransactionBugs.ALL);
        all.addAll(ConditionWorkload.BUGS);
        all.addAll(KeyWorkload.BUGS);
        all.addAll(SchemaWorkload.BUGS);
        all.addAll(LiveWorkload.BUGS);
        all.addAll(TransferWorkload.BUGS);
        all.addAll(ErasureBugs.ALL);
        all.addAll(ProjectionWorkload.BUGS);
        all.addAll(MqttBugs.ALL);
        return all;
    }

    /** Returns a bug by name, or throws IllegalArgumentException. */
    public static Bug named(String name) {
        return Stream.concat(all().stream(), Scenarios.ALL.stream().map(Scenario::regression))
                .filter(bug -> bug.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("unknown bug '" + name + "'; use --bug list to see the names"));
    }
}
