/** Measures the cost of many connections that each send little data. */
package io.braid.perf.devices;
