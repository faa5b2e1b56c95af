/** Generated client programs. Read {@link io.braid.simulation.applications.ApplicationWorkload} first. */
package io.braid.simulation.applications;
