/**
 * Consensus on cluster metadata: the controllers' Raft group on Apache Ratis, the listener through which brokers reach
 * a controller, and the broker's session with the controllers. Start with {@link io.braid.quorum.raft.QuorumNode} for a
 * controller and {@link io.braid.quorum.session.BrokerSession} for a broker.
 */
package io.braid.quorum;
