/**
 * Access to the cluster that a link copies from, and the types that the fetcher shares with the other parts of
 * mirroring. Start at {@link io.braid.broker.mirror.source.SourceSettings}.
 */
package io.braid.broker.mirror.source;
