/**
 * Immutable tables that map partitions to leaders, and the updates to them. Read
 * {@link io.braid.client.routing.RoutingTable} first. This package uses no clock, thread or socket.
 */
@Internal(except = {BrokerNode.class, RoutingTable.class, TopicRoute.class})
package io.braid.client.routing;

import io.braid.client.annotation.Internal;
