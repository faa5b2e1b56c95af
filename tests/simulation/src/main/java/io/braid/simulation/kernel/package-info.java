/** Runs ordinary Java threads one at a time, in seeded order and simulated time. */
package io.braid.simulation.kernel;
