/**
 * The HTTP listener of a node, without what is below {@code /v1}: connections, the pages for Prometheus and probes, and the files of the console.
 *
 * <p>{@link io.braid.broker.http.AdminServer} decides who answers a request, and {@link io.braid.broker.http.AdminConnection} sees to the order and the
 * limits of each connection, on its event loop.
 */
package io.braid.broker.http;
