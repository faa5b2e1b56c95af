/**
 * The REST routes for topics: lists, the topic tree, configuration and partitions. Start with
 * {@link io.braid.broker.http.topic.TopicRoutes}.
 *
 * <p>With {@code separator}, a page adds up at most 20,000 topics itself. The node computes larger totals in the
 * background, and keeps them for two minutes before it computes them again; until the first result, the fields are
 * absent. Topics that no ACL allows you to describe cost no time. A list must still visit those that a DENY ACL hides,
 * and all if {@code allow.everyone.if.no.acl.found} is true.
 *
 * <p>Size totals over 20,000 or more partitions are computed in the background, and can be two minutes old.
 */
package io.braid.broker.http.topic;
