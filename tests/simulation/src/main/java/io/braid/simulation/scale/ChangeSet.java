package io.braid.simulation.scale;

import io.braid.image.ClusterImage;
import io.braid.protocol.json.Fields;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The metadata changes that one cluster event caused.
 *
 * @param before the image that all brokers and clients start with
 * @param changes at least one change, in order
 * @param dead the brokers that are down during propagation
 */
record ChangeSet(Scenario scenario, ClusterImage before, List<Change> changes, Set<Integer> dead) {

    /** Applies the event to a fork of the metadata. */
    static ChangeSet of(Scenario happening, Metadata metadata, ClusterSize size) {
        Metadata own = metadata.fork();
        MetadataOperations operations = new MetadataOperations(own, size);
        happening.prepare(operations);
        own.takeChanges();
        ClusterImage before = own.image();
        happening.execute(operations);
        return new ChangeSet(happening, before, own.takeChanges(), happening.dead(size));
    }

    ClusterImage after() {
        return changes.get(changes.size() - 1).after();
    }

    long records() {
        return changes.stream().mapToLong(change -> change.records().size()).sum();
    }

    long deltaBytes() {
        return changes.stream().mapToLong(change -> change.delta().length).sum();
    }

    /** Returns the result line. A rolling restart covers only some brokers, and the line states how many. */
    Map<String, Object> figures(ClusterSize size) {
        long appliedNs = 0;
        long allocated = 0;
        long entryBytes = 0;
        Map<String, Integer> commands = new TreeMap<>();
        Map<String, Integer> kinds = new TreeMap<>();
        for (Change change : changes) {
            appliedNs += change.applying().ns();
            allocated += change.applying().allocatedBytes();
            entryBytes += change.entryBytes();
            commands.merge(change.command().getClass().getSimpleName(), 1, Integer::sum);
            change.records().forEach(record -> kinds.merge(record.getClass().getSimpleName(), 1, Integer::sum));
        }
        Map<String, Object> figures = Fields.of("happening", scenario.id())
                .with("raftEntries", changes.size())
                .with("raftBytes", entryBytes)
                .with("records", records())
                .with("deltaBytes", deltaBytes())
                .with("applyMs", ResultFields.rounded(appliedNs / 1e6))
                .with("applyAllocatedBytes", allocated)
                .with("commandsByKind", commands)
                .with("recordsByKind", kinds);
        if (scenario == Scenario.ROLLING_RESTART) {
            int restarted = Scenario.restarts(size);
            figures.put("brokersRestarted", restarted);
            figures.put("raftEntriesForAllBrokers", (long) changes.size() * size.brokers() / restarted);
            figures.put("recordsForAllBrokers", records() * size.brokers() / restarted);
        }
        return figures;
    }
}
