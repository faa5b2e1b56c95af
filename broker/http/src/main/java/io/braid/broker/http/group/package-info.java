/** Consumer groups over HTTP. {@link io.braid.broker.http.group.GroupRoutes} first. */
package io.braid.broker.http.group;
