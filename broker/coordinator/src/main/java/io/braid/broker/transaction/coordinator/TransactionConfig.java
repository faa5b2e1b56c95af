package io.braid.broker.transaction.coordinator;

/**
 * Settings of the transaction coordinator.
 *
 * @param maxTimeoutMs transaction.max.timeout.ms
 * @param idExpirationMs transactional.id.expiration.ms
 * @param expirationIntervalMs transaction.remove.expired.transaction.cleanup.interval.ms
 */
public record TransactionConfig(int maxTimeoutMs, long idExpirationMs, long expirationIntervalMs) {
    public static final TransactionConfig DEFAULT = new TransactionConfig(900_000, 604_800_000, 3_600_000);
}
