/** The only class on the boot class path of a simulation JVM. */
package io.braid.simulation.hooks;
