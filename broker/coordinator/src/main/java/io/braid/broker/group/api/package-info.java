/**
 * The request handlers of the group APIs, one per API. Each authorizes the request, passes it to
 * {@link io.braid.broker.group.service.GroupCoordinator}, and encodes failures for each API version. Thread-safe and
 * non-blocking.
 */
package io.braid.broker.group.api;
