/** Erases keys and topics, and searches all stored bytes for them. Start reading at {@code ErasureWorkload}. */
package io.braid.simulation.erasure;
