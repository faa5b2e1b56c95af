package io.braid.broker.gateway;

import java.util.Comparator;

/**
 * A partition, a group's offsets or a transactional id. Changes with the same key must take effect in the client's
 * order.
 */
record OrderingKey(RouteKind kind, RoutedItem.Key key) implements Comparable<OrderingKey> {
    private static final Comparator<OrderingKey> ORDER =
            Comparator.comparing(OrderingKey::kind).thenComparing(OrderingKey::key);

    /** Lets hash maps search colliding keys in logarithmic time. */
    @Override
    public int compareTo(OrderingKey other) {
        return ORDER.compare(this, other);
    }
}
