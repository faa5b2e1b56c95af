package io.braid.broker.resource;

import io.braid.broker.config.MemoryPlan;
import io.braid.broker.config.key.MemoryKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.protocol.memory.MemoryShare;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs a node's memory plan, and warns about settings that the plan lowers or that use up a margin. */
public final class MemoryReport {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryReport.class);

    private MemoryReport() {}

    public static void log(MemoryPlan plan) {
        LOG.info(
                "event=heap_memory bytes={} pool={} state={} margin={}",
                plan.heapBytes(),
                plan.poolBytes(),
                plan.stateBytes(),
                plan.heapMarginBytes());
        LOG.info(
                "event=direct_memory bytes={} requests={} fetches={} followed={} replication={} mirror={} margin={}",
                plan.directBytes(),
                plan.bytes(MemoryShare.CLIENT_REQUESTS),
                plan.bytes(MemoryShare.FETCHED_RECORDS),
                plan.bytes(MemoryShare.REPLICATION_RESPONSES),
                plan.bytes(MemoryShare.PEER_REQUESTS),
                plan.bytes(MemoryShare.MIRROR_FETCHES),
                plan.directMarginBytes());
        warnings(plan).forEach(warning -> LOG.warn("{}", warning));
    }

    static List<String> warnings(MemoryPlan plan) {
        List<String> warnings = new ArrayList<>();
        for (MemoryShare share : List.of(MemoryShare.CLIENT_REQUESTS, MemoryShare.FETCHED_RECORDS)) {
            String reason = "the JVM allows " + plan.directBytes()
                    + " bytes of direct memory: raise BRAID_HEAP or -XX:MaxDirectMemorySize";
            lowered(plan, share, plan.bytes(share), reason).ifPresent(warnings::add);
        }
        lowered(
                        plan,
                        MemoryShare.TOPIC_CACHE,
                        plan.bytes(MemoryShare.TOPIC_CACHE),
                        "the cache may use half of the metadata's share: raise BRAID_HEAP")
                .ifPresent(warnings::add);
        HeapShares idle = new HeapShares(plan);
        for (HeapShares.Kind kind : HeapShares.Kind.values()) {
            String reason = "all state may use " + plan.stateBytes() + " bytes: raise BRAID_HEAP or "
                    + MemoryKeys.STATE_HEAP_PERCENT.name();
            lowered(plan, kind.share, idle.limit(kind), reason).ifPresent(warnings::add);
        }
        if (plan.heapMarginBytes() < plan.bytes(MemoryShare.COLLECTOR_MARGIN)) {
            warnings.add(margin(plan, false));
        }
        if (plan.directMarginBytes() < plan.bytes(MemoryShare.BUFFER_MARGIN)) {
            warnings.add(margin(plan, true));
        }
        return warnings;
    }

    private static Optional<String> lowered(MemoryPlan plan, MemoryShare share, long usedBytes, String reason) {
        long requested = plan.requestedBytes(share);
        return MemoryPlan.settings(share).stream()
                .filter(key -> plan.values().isSet(key.name()) && requested > usedBytes)
                .filter(key -> !plan.values().get(key).equals(-1L)
                        && !plan.values().get(key).equals(0L))
                .findFirst()
                .map(key -> "event=setting_lowered key=" + key.name() + " value="
                        + plan.values().get(key) + " used=" + usedBytes + " reason=\"" + reason + "\"");
    }

    private static String margin(MemoryPlan plan, boolean direct) {
        Stream<ConfigKey<?>> keys = Arrays.stream(MemoryShare.values())
                .filter(share -> (share.kind() == MemoryShare.Kind.DIRECT) == direct)
                .flatMap(share -> MemoryPlan.settings(share).stream());
        List<String> settings = Stream.concat(direct ? Stream.empty() : Stream.of(MemoryKeys.STATE_HEAP_PERCENT), keys)
                .filter(key -> plan.values().isSet(key.name()))
                .map(key -> key.name() + "=" + plan.values().get(key))
                .toList();
        return "event=memory_margin_reduced memory=" + (direct ? "direct" : "heap") + " margin_bytes="
                + (direct ? plan.directMarginBytes() : plan.heapMarginBytes()) + " settings=\""
                + String.join(" ", settings) + "\" reason=\"the node can run out of memory when all budgets are full: "
                + (settings.isEmpty()
                        ? "raise BRAID_HEAP or -XX:MaxDirectMemorySize"
                        : "lower or remove these settings")
                + "\"";
    }
}
