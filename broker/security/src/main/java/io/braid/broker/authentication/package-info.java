/**
 * SASL authentication of clients.
 *
 * <p>Start with {@link io.braid.broker.authentication.SaslHandlers}, which handles the two SASL requests using the
 * kafka-clients server for each mechanism. {@link io.braid.broker.authentication.ScramUsers} holds the cluster's
 * credentials. Passwords and tokens are checked on dedicated threads, never on an event loop.
 */
package io.braid.broker.authentication;
