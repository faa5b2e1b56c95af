package io.braid.client.routing;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Combines a changing {@link RoutingTable} with routes that are kept elsewhere, at the cost of the changes. Not thread-safe. */
public final class ExtendedRouting {
    private RoutingTable base = RoutingTable.EMPTY;
    private RoutingTable extended = RoutingTable.EMPTY;

    /**
     * Returns the table with the added routes and those of earlier calls. The table's own routes take precedence.
     *
     * @param isExternal whether a topic that has left the table is now kept elsewhere
     */
    public RoutingTable extend(RoutingTable table, List<TopicRoute> added, Predicate<String> isExternal) {
        List<TopicRoute> updated = new ArrayList<>(added);
        updated.removeIf(route -> table.topic(route.name()).isPresent());
        List<String> removed = new ArrayList<>();
        table.forEachChange(base, (before, now) -> {
            if (now != null) {
                updated.add(now);
            } else if (!isExternal.test(before.name())) {
                removed.add(before.name());
            }
        });
        base = table;
        extended = table.withTopicsOf(extended, updated, removed);
        return extended;
    }
}
