/**
 * How clients log in by SASL.
 *
 * <p>Read {@link io.braid.broker.authentication.SaslHandlers} first: it answers the two requests of a login, with the servers that kafka-clients
 * has for each mechanism. {@link io.braid.broker.authentication.ScramUsers} has the credentials of the cluster. Passwords and tokens are
 * checked on threads of their own, never on an event loop.
 */
package io.braid.broker.authentication;
