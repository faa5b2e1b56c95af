/** The guarantees of metadata, shards and replicas, which every run checks. Start at {@code ReplicationChecks}. */
package io.braid.simulation.replication;
