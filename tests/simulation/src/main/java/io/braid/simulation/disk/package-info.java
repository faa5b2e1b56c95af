/**
 * An in-memory NIO file system that loses power, tears writes, corrupts files, fills up and fails. Read
 * {@link io.braid.simulation.disk.SimDisk} first. Everything is owned by the simulation's thread.
 */
package io.braid.simulation.disk;
