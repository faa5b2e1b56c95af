/**
 * The formats with which a batch changes the state of a stream, and with which a leader reports that state. Start at
 * {@link io.braid.protocol.stream.StreamChange}. All classes are immutable.
 */
package io.braid.protocol.stream;
