/** One voter of the metadata quorum, on Apache Ratis. Start with {@link io.braid.quorum.raft.QuorumNode}. */
package io.braid.quorum.raft;
