/**
 * The client's side of Fetch, which the consumer, gateways, live readers, mirror links and the command line share. Start
 * at {@link io.braid.protocol.fetch.IncrementalFetch}. These cores use no threads, clocks or sockets.
 */
package io.braid.protocol.fetch;
