/** Share groups with their workers and operator. Start with {@link io.braid.simulation.queues.QueueWorkload}. */
package io.braid.simulation.queues;
