/**
 * Connects commands to a cluster: the bootstrap and security options, and the clients that several commands share.
 * Start with {@link io.braid.cli.connection.ClientOptions}.
 */
package io.braid.cli.connection;
