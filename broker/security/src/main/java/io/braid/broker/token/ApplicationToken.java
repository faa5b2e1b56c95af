package io.braid.broker.token;

import io.braid.broker.access.Identity;
import io.braid.protocol.Principal;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * A verified token.
 *
 * @param issuer the user whose ACLs and quotas apply; it becomes invalid when the token expires or is revoked
 * @param holder the party that shares one part of the listener's memory: the token's subject, or else the token itself
 * @param scope empty if the token has all permissions of its user
 * @param subject the claim {@code sub}, which stays the same when the token is renewed
 */
public record ApplicationToken(
        Identity issuer, Principal holder, Optional<TokenScope> scope, Optional<String> subject) {
    /** Returns the name that separates the holder's command ids from those of others. Unlike {@link #holder}, it survives a renewal. */
    public Optional<String> idOwner() {
        return subject.or(() -> scope.map(covered -> "\0"
                + List.of(
                        new TreeSet<>(covered.topics()),
                        covered.prefix().stream().toList(),
                        new TreeSet<>(covered.keys()),
                        covered.keyPrefix().stream().toList())));
    }
}
