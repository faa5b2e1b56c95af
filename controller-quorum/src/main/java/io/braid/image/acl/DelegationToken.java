package io.braid.image.acl;

import java.util.List;
import java.util.Objects;

/**
 * A delegation token (KIP-48). It contains no secret: brokers derive the token's HMAC from its id and their secret key.
 * Users are names without the type {@code User:}, and times are epoch milliseconds.
 *
 * @param owner the user that a client becomes when it authenticates with the token
 * @param requester the user that created the token
 * @param renewers the users besides the owner that may change the expiry time
 * @param expiryMs the last time at which the token is valid
 * @param maxMs the latest expiry time that a renewal can set
 */
public record DelegationToken(
        String id, String owner, String requester, List<String> renewers, long issueMs, long expiryMs, long maxMs) {
    public DelegationToken {
        Objects.requireNonNull(id);
        Objects.requireNonNull(owner);
        Objects.requireNonNull(requester);
        renewers = List.copyOf(renewers);
    }

    public boolean isExpired(long nowMs) {
        return expiryMs < nowMs;
    }

    /** Returns a copy that expires at the given time, or at {@link #maxMs} if that is earlier. */
    public DelegationToken expiringAt(long timeMs) {
        return new DelegationToken(id, owner, requester, renewers, issueMs, Math.min(timeMs, maxMs), maxMs);
    }
}
