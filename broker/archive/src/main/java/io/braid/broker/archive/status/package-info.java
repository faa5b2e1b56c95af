/** Collects the state of the archives for operators, and forecasts when deleted records are erased. */
package io.braid.broker.archive.status;
