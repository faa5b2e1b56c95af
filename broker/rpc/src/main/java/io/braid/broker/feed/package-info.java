/**
 * The change feeds with which a standby cluster follows this cluster without polling idle topics: their messages, and
 * the journal of recent changes. Start at {@link io.braid.broker.feed.FeedApis}. One thread at a time owns a message.
 */
package io.braid.broker.feed;
