/**
 * Follows the change feeds of a source that is another Braid cluster, so that idle topics cost no requests. Start at
 * {@link io.braid.broker.mirror.standby.BraidChanges}, which runs on a link's event loop on every broker.
 *
 * <p>Limitations: With a Braid 0.3.0 source, a link compares replication factors only when it creates a copy. It finds
 * deleted group offsets only every six hours and in a promotion.
 */
package io.braid.broker.mirror.standby;
