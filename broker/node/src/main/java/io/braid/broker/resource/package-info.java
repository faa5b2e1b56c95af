/** Measures and divides a node's memory, threads, file descriptors and disks. */
package io.braid.broker.resource;
