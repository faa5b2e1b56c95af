/**
 * The Durable Streams protocol, under {@code /v1/stream/}. Start with {@code StreamRoutes}. The handlers run on the
 * event loop of their connection, and leave storage to the shared reader and writer.
 */
package io.braid.broker.http.durable;
