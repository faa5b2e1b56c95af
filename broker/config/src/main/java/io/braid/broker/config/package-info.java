/**
 * The configuration of nodes, topics and groups.
 *
 * <p>Each kind of resource has one table of keys ({@link io.braid.broker.config.key.NodeKeys},
 * {@link io.braid.broker.config.key.TopicKeys}, {@link io.braid.broker.config.key.GroupKeys}) that defines their names, types,
 * defaults, valid values, units and descriptions. The table parses and validates settings, serves DescribeConfigs and
 * generates docs/reference/configuration.md. A class of keys declares them in documentation order.
 * Start with {@link io.braid.broker.config.value.ConfigTable}. All classes are immutable and
 * may be used from any thread.
 */
package io.braid.broker.config;
