/**
 * Serves the change feeds when this cluster is the source of another cluster's link. Start at
 * {@link io.braid.broker.mirror.feed.FeedHandlers}. The handlers are thread-safe, and keep no state per reader.
 */
package io.braid.broker.mirror.feed;
