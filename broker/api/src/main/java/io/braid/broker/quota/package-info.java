/**
 * Quotas: bytes, request time, topic changes and connections per second, by user, client id, address and topic prefix.
 *
 * <p>Quotas are settings in the cluster's metadata ({@link io.braid.broker.quota.ClientQuotas}). As in Kafka, each broker tracks their
 * use separately ({@link io.braid.broker.quota.QuotaAccounts}). Read {@link io.braid.broker.quota.ClientThrottle} first: it runs on
 * the event loop before all handlers, charges requests, and delays those of clients in debt.
 */
package io.braid.broker.quota;
