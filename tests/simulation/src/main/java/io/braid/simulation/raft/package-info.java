/**
 * An in-memory substitute for Apache Ratis, under the real controller. Start with {@link
 * io.braid.simulation.raft.ModelGroup}. Each member owns one thread, and runs with real or virtual time.
 */
package io.braid.simulation.raft;
