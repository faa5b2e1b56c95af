/** {@code braid perf archive}: benchmarks of tiered storage, which use the fleet's client. */
package io.braid.perf.fleet.archive;
