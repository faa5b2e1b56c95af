/** A broker's session with the controllers, and its copy of the metadata. Start with {@link io.braid.quorum.session.BrokerSession}. */
package io.braid.quorum.session;
