/**
 * Connects commands to a cluster: the bootstrap and security options, and the clients that several commands share.
 * Start with {@link io.braid.cli.connection.ClientOptions}.
 *
 * <p>{@code braid topics describe} and {@code braid groups list} request offsets, sizes and lag with Braid's own
 * client, which uses only the addresses and security settings of the client properties.
 */
package io.braid.cli.connection;
