/** The Java agent that hands every wait, clock and random number to the kernel, and installs probes. */
package io.braid.simulation.agent;
