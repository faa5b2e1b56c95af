/**
 * The HTTP listener of a node: connection handling, the endpoints for Prometheus and probes, and the console's files.
 * The REST API under {@code /v1} is in the subpackages.
 *
 * <p>{@link io.braid.broker.http.AdminServer} dispatches requests. {@link io.braid.broker.http.HttpConnection}
 * enforces the request order and the limits of each connection, on its event loop.
 */
package io.braid.broker.http;
