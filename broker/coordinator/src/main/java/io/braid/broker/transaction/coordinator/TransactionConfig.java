package io.braid.broker.transaction.coordinator;

/**
 * Settings of the transaction coordinator.
 *
 * @param maxTimeoutMs transaction.max.timeout.ms
 * @param idExpirationMs transactional.id.expiration.ms
 * @param expirationIntervalMs transaction.remove.expired.transaction.cleanup.interval.ms
 */
public record TransactionConfig(int maxTimeoutMs, long idExpirationMs, long expirationIntervalMs) {}
