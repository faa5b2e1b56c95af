package io.braid.log.archive;

import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardKeys;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The contents of a shard's prefix in the store. Not modified after its creation. */
final class ShardListing {
    private static final Pattern NAME = Pattern.compile("\\d{10}-[0-9a-f]{16}");

    /** The size of each segment. */
    final Map<ObjectName, Long> segments = new HashMap<>();

    final Set<ObjectName> catalogs = new HashSet<>();
    final Set<ObjectName> pinnedCatalogs = new HashSet<>();

    /** See {@link ShardKeys#damaged}. */
    final Set<ObjectName> reported = new HashSet<>();

    /** The catalog of an {@linkplain ShardKeys#offer offer} by the damaged segment. */
    final Map<ObjectName, ObjectName> offers = new HashMap<>();

    private final Map<ObjectName, Long> catalogTimesMs = new HashMap<>();
    private int discardedBelowEpoch;

    /** Lists the store. Blocks. */
    ShardListing(ObjectStore store, ShardKeys keys) throws StoreException {
        store.list(keys.prefix(), object -> {
            keys.pinnedBy(object.key()).ifPresent(pinnedCatalogs::add);
            Matcher name = NAME.matcher(object.key());
            if (name.find(keys.prefix().length())) {
                ObjectName.parse(name.group()).ifPresent(first -> add(keys, object, first));
            }
        });
    }

    private void add(ShardKeys keys, ObjectStore.Listed object, ObjectName name) {
        String key = object.key();
        if (key.equals(keys.segment(name))) {
            segments.put(name, object.size());
        } else if (key.equals(keys.catalog(name))) {
            catalogs.add(name);
            catalogTimesMs.put(name, object.modifiedMs());
        } else if (key.equals(keys.damaged(name))) {
            reported.add(name);
        } else if (key.equals(keys.discarded(name))) {
            discardedBelowEpoch = Math.max(discardedBelowEpoch, name.epoch());
        } else {
            keys.pinnedBy(key)
                    .filter(catalog -> key.equals(keys.offer(name, catalog)))
                    .ifPresent(catalog -> offers.put(name, catalog));
        }
    }

    /** Returns the last catalog of the latest leader, or several if the store's clock cannot order them. Ignores offers. */
    List<ObjectName> newestCatalogs() {
        Comparator<ObjectName> byAge =
                Comparator.comparingInt(ObjectName::epoch).thenComparingLong(catalogTimesMs::get);
        List<ObjectName> all = catalogs.stream()
                .filter(name -> !offers.containsValue(name))
                .sorted(byAge.reversed())
                .toList();
        return all.stream()
                .takeWhile(name -> byAge.compare(name, all.get(0)) == 0)
                .toList();
    }

    /** See {@link ShardKeys#discarded}. */
    boolean isDiscarded(ObjectName name) {
        return name.epoch() < discardedBelowEpoch;
    }
}
