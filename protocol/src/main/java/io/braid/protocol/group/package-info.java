/**
 * The wait until a consumer group has passed a write, which the HTTP API and the Java consumer share. Start at {@link
 * io.braid.protocol.group.GroupTargets}. These classes use no threads, clocks or sockets.
 */
package io.braid.protocol.group;
