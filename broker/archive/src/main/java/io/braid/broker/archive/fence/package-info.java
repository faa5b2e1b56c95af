/** Keeps two copies of a cluster from changing one store. Start at {@link io.braid.broker.archive.fence.FencedStore}. */
package io.braid.broker.archive.fence;
