/** Readers of a view of the shared topics, and their checks. */
package io.braid.simulation.views;
