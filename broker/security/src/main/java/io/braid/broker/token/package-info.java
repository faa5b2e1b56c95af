/**
 * The signed tokens of {@code stream.listener}. Start with {@link io.braid.broker.token.TokenVerifier}, which runs on the listener's event loops.
 */
package io.braid.broker.token;
