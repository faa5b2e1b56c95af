/**
 * Views: topics that store no data and present the records of other topics. Each partition of a view corresponds to one
 * shard, and its offsets are positions in the shard's log. Start with {@link io.braid.broker.view.ViewReader}, which
 * finds and repacks the records for a fetch. {@link io.braid.broker.view.ViewTopics} selects the topics that belong to
 * the view.
 */
package io.braid.broker.view;
