/** Generates a fault schedule from a seed and executes it. Read {@link io.braid.chaos.fault.Schedule} first. */
package io.braid.chaos.fault;
