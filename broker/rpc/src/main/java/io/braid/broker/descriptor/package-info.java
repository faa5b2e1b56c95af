/**
 * The routing, permission, response limit and auditing of each API on a client listener. Read
 * {@link io.braid.broker.descriptor.ApiDescriptors} first. All classes are immutable.
 */
package io.braid.broker.descriptor;
