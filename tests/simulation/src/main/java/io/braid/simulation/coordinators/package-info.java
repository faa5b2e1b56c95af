/** Transactions, committed offsets, consumer groups, streams groups and delegation tokens. */
package io.braid.simulation.coordinators;
