/** The producers, consumers and topics that generate and verify a load. */
package io.braid.perf.measure.load;
