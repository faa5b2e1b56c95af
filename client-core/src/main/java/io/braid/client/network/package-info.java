/**
 * Connections to brokers: event loops, version negotiation, authentication, and reconnection with backoff. Read
 * {@link io.braid.client.network.BrokerLink} first. Objects are owned by the client's event loop unless their class
 * says otherwise.
 */
@Internal(except = {ClientSecurity.class, EventLoops.class, SaslLogin.class})
package io.braid.client.network;

import io.braid.client.annotation.Internal;
