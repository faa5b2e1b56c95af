/**
 * The pure core that carries a promotion through its phases. Start with {@link io.braid.broker.mirror.promote.Promoter}.
 * Owned by the driver thread.
 */
package io.braid.broker.mirror.promote;
