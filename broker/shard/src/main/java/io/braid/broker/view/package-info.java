/**
 * Views: topics that store nothing and show others. A partition of a view is a shard, its offsets are places in the shard's log. Read {@link
 * io.braid.broker.view.ViewReader} first, which finds and packs what a fetch gets; whom it may belong to decides {@link io.braid.broker.view.ShownTopics}.
 */
package io.braid.broker.view;
