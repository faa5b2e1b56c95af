/** Selects the features of a run, runs it in a JVM with the agent, and shortens a failure. */
package io.braid.simulation.run;
