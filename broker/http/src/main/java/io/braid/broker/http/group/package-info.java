/**
 * The REST routes for consumer groups. Start with {@link io.braid.broker.http.group.GroupRoutes}.
 *
 * <p>A share group has a lag of 0 here; {@code /v1/queues} reports its backlog.
 */
package io.braid.broker.http.group;
