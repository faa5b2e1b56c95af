package io.braid.broker.gateway;

/**
 * A partition, a group's offsets or a transactional id. Changes with the same key must take effect in the client's
 * order.
 */
record OrderingKey(RouteKind kind, RoutedItem.Key key) {}
