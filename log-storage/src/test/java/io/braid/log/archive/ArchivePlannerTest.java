package io.braid.log.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.index.SegmentInfo;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.RemoteSettings;
import io.braid.log.remote.StoredObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArchivePlannerTest {
    /** Objects have 100 bytes. A half-dead one waits for 20 ms, and any other for 1,000 ms. */
    private static final RemoteSettings SETTINGS = new RemoteSettings(false, 100, 10, 0, 0, 1_000);

    private final List<CatalogEntry> entries = new ArrayList<>();
    private final Map<ObjectName, ObjectUsage> usage = new HashMap<>();

    /** Adds an object. A negative size means that it has not been scanned. */
    private CatalogEntry add(long liveBytes, long deadBytes, long deadSinceMs) {
        int i = entries.size();
        StoredObject object = new StoredObject(new ObjectName(0, i), 1, 1, 0, 0);
        entries.add(
                new CatalogEntry(object, new SegmentInfo(i, i, i, i + 1L, 1, 0), 0, deadSinceMs, CatalogEntry.NEVER));
        if (liveBytes >= 0) {
            usage.put(object.name(), new ObjectUsage(liveBytes, deadBytes, 0));
        }
        return entries.get(i);
    }

    private ArchivePlanner planner() {
        return new ArchivePlanner(
                new Catalog(new ObjectName(0, -1), 0, entries.size(), 0, 0, entries), usage, SETTINGS);
    }

    @Test
    void separatesDeadFromDyingObjects() {
        CatalogEntry dead = add(0, 5, CatalogEntry.NEVER);
        CatalogEntry dying = add(5, 1, CatalogEntry.NEVER);
        add(5, 0, CatalogEntry.NEVER);
        add(5, 1, 7);
        add(-1, 0, CatalogEntry.NEVER);
        assertThat(planner().dead()).containsExactly(dead);
        assertThat(planner().dying()).containsExactly(dying);
    }

    @ParameterizedTest
    @CsvSource({"50, 50, 120", "51, 49, 1100", "99, 1, 1100"})
    void rewritesTheObjectThatIsDueFirst(long liveBytes, long deadBytes, long dueMs) {
        add(-1, 0, 0);
        add(99, 1, 101);
        CatalogEntry entry = add(liveBytes, deadBytes, 100);
        assertThat(planner().rewrite(dueMs - 1)).isEmpty();
        assertThat(planner().rewrite(dueMs)).contains(entry);
        assertThat(planner().rewrite(5_000)).contains(entry);
    }

    @ParameterizedTest
    @CsvSource({
        "1 1 1 1 1 1 1, 0, 0",
        "1 1 1 1 1 1 1 1, 0, 8",
        "50 1 1 1 1 1 1 1 1, 1, 9",
        "1 1 1 1 50 1 1 1 1, 0, 0",
        "1 1 1 1 -1 1 1 1 1, 0, 0",
        "12 12 12 12 12 12 12 12 12, 0, 8",
        "13 13 13 13 13 13 13 13, 0, 0"
    })
    void mergesAdjacentSmallObjectsOfSimilarSize(String sizes, int from, int to) {
        Stream.of(sizes.split(" ")).forEach(size -> add(Long.parseLong(size), 0, CatalogEntry.NEVER));
        assertThat(planner().merge()).isEqualTo(entries.subList(from, to));
    }
}
