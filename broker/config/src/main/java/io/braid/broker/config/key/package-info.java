/** The keys of nodes, topics, rules and groups, with their defaults and descriptions. {@link io.braid.broker.config.key.NodeKeys} has the table of all node keys. */
package io.braid.broker.config.key;
