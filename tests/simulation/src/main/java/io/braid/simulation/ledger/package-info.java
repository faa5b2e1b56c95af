/** What clients wrote and were promised, and the checks of what they read. */
package io.braid.simulation.ledger;
