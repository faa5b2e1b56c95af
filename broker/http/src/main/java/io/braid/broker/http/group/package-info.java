/** The REST routes for consumer groups. Start with {@link io.braid.broker.http.group.GroupRoutes}. */
package io.braid.broker.http.group;
