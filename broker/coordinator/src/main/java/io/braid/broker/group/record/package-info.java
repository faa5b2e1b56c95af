/** The records of {@code __consumer_offsets}. Pure. */
package io.braid.broker.group.record;
