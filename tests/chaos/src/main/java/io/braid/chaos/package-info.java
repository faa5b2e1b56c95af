/**
 * Chaos testing: kills, pauses, isolates and wipes real local nodes and moves shards while clients produce and consume,
 * then checks the clients' history. Read {@link io.braid.chaos.ChaosCommand} first; docs/internals/chaos.md describes
 * the faults and anomalies.
 */
package io.braid.chaos;
