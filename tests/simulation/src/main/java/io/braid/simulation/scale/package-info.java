/**
 * Measures how metadata scales. Runs the production state machine, image, deltas, snapshots, watches and routing tables
 * at cluster sizes that no test machine could host, with modeled links and CPUs. Read
 * {@link io.braid.simulation.scale.ScaleCommand} first, then {@link io.braid.simulation.scale.ScaleRun};
 * docs/internals/simulation.md explains which parts are production code and which are modeled. Owned by the calling
 * thread.
 *
 * <p>A message takes 0.05 ms within a rack and 0.25 ms otherwise, plus up to 50% jitter, and 1% of messages take ten
 * times as long. Each machine has 10 Gb/s, and one Raft, one metadata and two network threads. Production code costs
 * its measured time, a message 5 µs, a Raft entry 20 µs, and a heartbeat 3 µs. Machines in the same state share one
 * image.
 *
 * <p>The {@code experiment} field of each JSON line is {@code making}, {@code costs}, {@code steady} (an idle
 * controller), {@code image}, {@code subscription} (client state), {@code happening} (entries, records and bytes) or
 * {@code spreading} (delays and traffic).
 */
package io.braid.simulation.scale;
