/**
 * The Java agent that hands every wait, clock and random number to the kernel, and installs probes.
 *
 * <pre>
 * Source of variation               Treatment
 * java.util.concurrent              Hooks in LockSupport and Thread
 * synchronized, wait, sleep,        Calls are redirected to Calls
 *   clocks, random numbers
 * Sockets                           A SelectorProvider
 * Static pools, caches and          One value per simulated process (ProcessStatics)
 *   counters
 * Identity hash codes, the order    Fixed
 *   of Set.of
 * Garbage collection                Weak and soft references stay set, and finalizers are removed
 * </pre>
 */
package io.braid.simulation.agent;
