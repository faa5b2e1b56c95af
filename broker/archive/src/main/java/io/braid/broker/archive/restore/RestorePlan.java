package io.braid.broker.archive.restore;

import io.braid.broker.archive.point.ErasureLedger;
import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.PointIndex;
import io.braid.image.Erasure;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The choices on which all nodes of a restored cluster must agree. The first node stores them under the new cluster's
 * prefix, and the others compare.
 *
 * @param brokers the rack of each broker by id, or "" for none
 */
public record RestorePlan(
        String clusterId, PointId point, SortedMap<Integer, String> brokers, boolean pausesRetention) {
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_REPORT_BYTES = 1 << 30;
    private static final String PAUSED = " --pause-retention";

    String text() {
        String listed = brokers.entrySet().stream()
                .map(broker -> broker.getKey() + (broker.getValue().isEmpty() ? "" : ":" + broker.getValue()))
                .collect(Collectors.joining(","));
        return "--cluster-id " + clusterId + " --source-cluster " + point.clusterId() + " --point " + point.name()
                + " --brokers " + listed + (pausesRetention ? PAUSED : "");
    }

    static RestorePlan parse(String text, Object origin) throws IOException {
        Matcher match = Pattern.compile(
                        "--cluster-id (\\S+) --source-cluster (\\S+) --point (\\S+) --brokers (.+?)(" + PAUSED + ")?")
                .matcher(text);
        if (!match.matches()) {
            throw new IOException(origin + " is corrupt; restore into empty directories with another --cluster-id");
        }
        return new RestorePlan(
                match.group(1),
                new PointId(match.group(2), match.group(3)),
                parseBrokers(match.group(4)),
                match.group(5) != null);
    }

    /**
     * Parses a list of {@code ID} or {@code ID:RACK}.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    public static SortedMap<Integer, String> parseBrokers(String text) {
        SortedMap<Integer, String> brokers = new TreeMap<>();
        for (String broker : text.split(",", -1)) {
            String[] parts = broker.strip().split(":", 2);
            if (!parts[0].matches("\\d{1,10}")
                    || Long.parseLong(parts[0]) > Integer.MAX_VALUE
                    || brokers.put(Integer.valueOf(parts[0]), parts.length > 1 ? parts[1] : "") != null) {
                throw new IllegalArgumentException(
                        "--brokers " + text + " is invalid; list each node.id once, as in 1,2,3 or 1:rack-a,2:rack-b");
            }
        }
        return brokers;
    }

    /** Returns the plan that a node has stored for the cluster. */
    static Optional<RestorePlan> load(ObjectStore target, String clusterId) throws IOException {
        String key = key(clusterId, "plan");
        return exists(target, key)
                ? Optional.of(parse(new String(target.get(key, MAX_BYTES), StandardCharsets.UTF_8), key))
                : Optional.empty();
    }

    /** Stores this plan, unless the cluster id is in use for anything else. */
    void claim(ObjectStore target) throws IOException {
        if (load(target, clusterId).isEmpty() && !exists(target, clusterId + "/")) {
            target.put(key(clusterId, "plan"), ObjectStore.Content.of(text().getBytes(StandardCharsets.UTF_8)));
        }
        requireSame(load(target, clusterId)
                .orElseThrow(() -> new IOException(
                        target + " already holds cluster " + clusterId + "; choose another --cluster-id")));
    }

    /** Returns the erasures that all nodes apply. The first node stores its list, because the source may still add some. */
    List<Erasure> agreeOnErasures(ObjectStore target, List<Erasure> found) throws StoreException {
        String key = key(clusterId, "erasures");
        if (!exists(target, key)) {
            ErasureLedger.write(target, key, found);
        }
        return ErasureLedger.read(target, key);
    }

    void requireSame(RestorePlan started) throws IOException {
        if (!equals(started)) {
            throw new IOException("the restore was started with "
                    + (started.pausesRetention
                            ? started.text().replace(PAUSED, "")
                            : started.text() + " --resume-retention")
                    + "; use those options, or start over with empty directories and another --cluster-id");
        }
    }

    /** A node that has run must not return to the restore point while its peers and its archive have moved on. */
    void requireNotRestored(ObjectStore target, int nodeId) throws IOException {
        if (isRestored(target, nodeId)) {
            throw new IOException("node " + nodeId + " of cluster " + clusterId
                    + " was already restored; to restore again, choose another --cluster-id");
        }
    }

    /** Returns whether a node has copied all its data. */
    public boolean isRestored(ObjectStore target, int nodeId) throws StoreException {
        return exists(target, nodeKey(nodeId));
    }

    void markRestored(ObjectStore target, int nodeId) throws IOException {
        PointIndex.mark(target, nodeKey(nodeId));
    }

    boolean isSalvaged(ObjectStore target, int shardId) throws StoreException {
        return exists(target, missingKey(shardId));
    }

    /** Stores the report of a salvaged shard, or checks that this replica has the same contents as the others. */
    void agreeOnSalvage(ObjectStore target, int shardId, Optional<List<String>> missing) throws IOException {
        byte[] report = missing.map(lines -> String.join("\n", lines).getBytes(StandardCharsets.UTF_8))
                .orElse(null);
        if (isSalvaged(target, shardId)) {
            if (!Arrays.equals(report, target.get(missingKey(shardId), MAX_REPORT_BYTES))) {
                throw new IOException(
                        "the damage to shard " + shardId
                                + " has changed during the restore; start over with empty directories and another --cluster-id");
            }
        } else if (report != null) {
            target.put(missingKey(shardId), ObjectStore.Content.of(report));
        }
    }

    private String missingKey(int shardId) {
        return key(clusterId, "shard-" + shardId + ".missing");
    }

    private String nodeKey(int nodeId) {
        return key(clusterId, "node-" + nodeId + ".done");
    }

    private static String key(String clusterId, String name) {
        return clusterId + "/restore/" + name;
    }

    private static boolean exists(ObjectStore store, String prefix) throws StoreException {
        AtomicBoolean found = new AtomicBoolean();
        store.list(prefix, object -> found.set(true));
        return found.get();
    }
}
