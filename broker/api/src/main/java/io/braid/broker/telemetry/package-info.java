/**
 * Client telemetry (KIP-714): tells clients which of their metrics the subscriptions request, and keeps the latest push
 * of each client for Prometheus.
 *
 * <p>Start with {@link io.braid.broker.telemetry.ClientTelemetry}. Event loops match the subscriptions, one dedicated
 * thread decodes the pushes, and the scraping thread formats them.
 *
 * <p>Without a subscription, brokers do not advertise telemetry. Java clients check for it every 5 minutes, and later
 * changes apply within one interval. A client's series disappear after three intervals without a push, but not before a
 * minute, so a client that moves to another broker appears on both until then. A push beyond the limits is logged as
 * {@code event=telemetry_rejected}.
 */
package io.braid.broker.telemetry;
