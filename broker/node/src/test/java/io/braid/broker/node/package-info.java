/**
 * Fixtures for tests that run nodes. Start with {@link io.braid.broker.node.TestNode} for one node, and
 * {@link io.braid.broker.node.TestCluster} for several. Each subpackage tests one feature.
 */
package io.braid.broker.node;
