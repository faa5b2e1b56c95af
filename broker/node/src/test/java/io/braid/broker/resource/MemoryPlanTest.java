package io.braid.broker.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.GeneratedPage;
import io.braid.broker.config.MemoryPlan;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.MemoryKeys;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.memory.MemoryShare.Kind;
import io.braid.protocol.network.InFlightBytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Adds up the shares, and generates the tables of docs/guides/sizing.md. */
class MemoryPlanTest {
    private static final long MIB = 1 << 20;
    private static final String PAGE = "guides/sizing.md";

    static MemoryPlan plan(long bytes, Map<String, String> settings) throws Exception {
        return new MemoryPlan(NodeConfig.parse(settings).values(), bytes, bytes);
    }

    @ParameterizedTest
    @ValueSource(longs = {128, 192, 256, 384, 512, 1024, 3000, 64 << 10})
    void defaultBudgetsLeaveATenthOfTheHeapAndOfDirectMemory(long mib) throws Exception {
        MemoryPlan plan = plan(mib * MIB, Map.of());
        long tenth = mib * MIB / 100 * 10;

        long reserved = sum(Kind.RESERVED, plan::bytes) - plan.bytes(MemoryShare.COLLECTOR_MARGIN);
        assertThat(mib * MIB - reserved - plan.poolBytes()).isGreaterThanOrEqualTo(tenth);
        long buffers = sum(Kind.DIRECT, plan::peakBytes) - plan.bytes(MemoryShare.BUFFER_MARGIN);
        assertThat(mib * MIB - buffers).isGreaterThanOrEqualTo(tenth);
        for (MemoryShare requests : List.of(MemoryShare.CLIENT_REQUESTS, MemoryShare.PEER_REQUESTS)) {
            assertThat(InFlightBytes.maxBytes(plan.bytes(requests))).isEqualTo(plan.peakBytes(requests));
        }
        assertThat(MemoryReport.warnings(plan)).isEmpty();
    }

    @Test
    void documentedLimitOnStateMatchesTheTable() throws Exception {
        assertThat((plan(1000 * MIB, Map.of()).stateBytes() / MIB + 24 + 5) / 10)
                .isEqualTo(56);
        assertThat(MemoryKeys.STATE_HEAP_PERCENT.doc()).contains("56% of the heap minus 24 MiB");
    }

    @ParameterizedTest
    @CsvSource({
        // Columns: a setting, its share and budget in MiB with 1,000 MiB of each memory, and the only warning.
        "queued.max.request.bytes, 5242880, CLIENT_REQUESTS, 5, ''",
        "queued.max.request.bytes, 209715200, CLIENT_REQUESTS, 200, memory_margin_reduced memory=direct",
        "queued.max.request.bytes, -1, CLIENT_REQUESTS, 250, memory_margin_reduced memory=direct",
        "fetch.inflight.max.bytes, 3145728, FETCHED_RECORDS, 3, ''",
        "fetch.inflight.max.bytes, 1000000000, FETCHED_RECORDS, 125, setting_lowered",
        "response.buffer.percent, 50, UNSENT_RESPONSES, 500, memory_margin_reduced memory=direct",
        "request.heap.percent, 30, DECODED_REQUESTS, 300, memory_margin_reduced memory=heap",
        "telemetry.heap.percent, 10, CLIENT_METRICS, 100, ''",
        "metadata.max.heap.percent, 45, METADATA, 450, ''",
        "metadata.max.heap.percent, 60, METADATA, 600, setting_lowered",
        "metadata.topics.cache.bytes, 0, TOPIC_CACHE, 100, ''",
        "metadata.topics.cache.bytes, 1000000000, TOPIC_CACHE, 225, setting_lowered",
        "state.max.heap.percent, 40, METADATA, 450, ''",
        "state.max.heap.percent, 70, METADATA, 450, memory_margin_reduced memory=heap"
    })
    void settingIsHonoredOrReported(String key, String value, MemoryShare share, long mib, String event)
            throws Exception {
        MemoryPlan plan = plan(1000 * MIB, Map.of(key, value));

        assertThat(plan.bytes(share)).isEqualTo(mib * MIB);
        if (event.isEmpty()) {
            assertThat(MemoryReport.warnings(plan)).isEmpty();
        } else {
            assertThat(MemoryReport.warnings(plan))
                    .singleElement()
                    .asString()
                    .startsWith("event=" + event)
                    .contains(key, "=" + value);
        }
    }

    @Test
    void sizingGuideShowsTheTable() throws Exception {
        MemoryPlan plan = plan(1024 * MIB, Map.of());
        String page = Files.readString(Path.of("../..", "docs", PAGE));
        page = replace(
                page,
                "Reserved heap",
                rows(plan, Kind.RESERVED) + row("**The pool**", "The rest", plan.poolBytes(), ""));
        String state = row(
                "**All state**, in the following rows",
                "56%, minus 24 MiB",
                plan.stateBytes(),
                "`" + MemoryKeys.STATE_HEAP_PERCENT.name() + "`");
        String pooled = rows(plan, Kind.LOAN) + rows(plan, Kind.POOLED);
        page = replace(page, "Limit in the pool", pooled.replace("| Metadata |", state + "| Metadata |"));
        page = replace(page, "Cache with soft references", rows(plan, Kind.SOFT));
        page = replace(page, "Limit without reserved heap", rows(plan, Kind.CEILING));
        page = replace(page, "Direct memory", rows(plan, Kind.DIRECT));

        GeneratedPage.check(PAGE, page);
    }

    /** Replaces the rows of the table with the given first column. */
    private static String replace(String page, String title, String rows) {
        String head = "| " + title + " | Share | MiB of 1 GiB | Setting |\n|---|---|--:|---|\n";
        assertThat(page).contains(head);
        int start = page.indexOf(head) + head.length();
        return page.substring(0, start) + rows + page.substring(page.indexOf("\n\n", start - 1) + 1);
    }

    private static String rows(MemoryPlan plan, Kind kind) {
        return Arrays.stream(MemoryShare.values())
                .filter(share -> share.kind() == kind)
                .map(share -> row(
                        share.description(),
                        text(share.size()),
                        plan.peakBytes(share),
                        MemoryPlan.settings(share).stream()
                                .map(key -> "`" + key.name() + "`")
                                .collect(Collectors.joining(", "))))
                .collect(Collectors.joining());
    }

    private static String row(String use, String share, long bytes, String settings) {
        return String.format(Locale.ROOT, "| %s | %s | %d | %s |%n", use, share, (bytes + MIB / 2) / MIB, settings);
    }

    private static String text(MemoryShare.Size size) {
        if (size.numerator() == 0) {
            return size.minBytes() / MIB + " MiB";
        }
        return (size.denominator() == 100 ? size.numerator() + "%" : size.numerator() + "/" + size.denominator())
                + (size.minBytes() > 0 ? ", at least " + size.minBytes() / MIB + " MiB" : "")
                + (size.maxBytes() < Long.MAX_VALUE ? ", at most " + size.maxBytes() / MIB + " MiB" : "")
                + (size.extraPercent() > 0 ? ", plus " + size.extraPercent() + "% of that for large ones" : "");
    }

    private static long sum(Kind kind, ToLongFunction<MemoryShare> bytes) {
        return Arrays.stream(MemoryShare.values())
                .filter(share -> share.kind() == kind)
                .mapToLong(bytes)
                .sum();
    }
}
