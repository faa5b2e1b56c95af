/**
 * Tests the container image as operators run it: three containers, process and network faults, and Kafka's own clients.
 * Read {@link io.braid.containers.ClusterFaultsTest} first.
 *
 * <p>This package uses none of the server's classes. The tests run only if a Docker engine has the image
 * ({@link io.braid.containers.RequiresImage}).
 */
package io.braid.containers;
