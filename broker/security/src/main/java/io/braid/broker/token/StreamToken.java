package io.braid.broker.token;

import io.braid.broker.access.Identity;
import io.braid.protocol.Principal;
import java.util.Optional;

/**
 * A verified token.
 *
 * @param issuer the user whose ACLs and quotas apply; it becomes invalid when the token expires or is revoked
 * @param holder the party that shares one part of the listener's memory: the token's subject, or else the token itself
 * @param scope empty if the token has all permissions of its user
 * @param subject the claim {@code sub}, which stays the same when the token is renewed
 */
public record StreamToken(Identity issuer, Principal holder, Optional<TokenScope> scope, Optional<String> subject) {}
