/** Producers and consumers of the shared topics. */
package io.braid.simulation.records;
