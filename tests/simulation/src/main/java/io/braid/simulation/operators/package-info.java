/** Administrative changes and queries, generated from the tables of settings and APIs. Start with {@link OperatorWorkload}. */
package io.braid.simulation.operators;
