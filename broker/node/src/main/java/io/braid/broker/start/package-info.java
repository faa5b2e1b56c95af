/** The steps of a node's start: its ports, its directories and their identity, and the waits before it serves. */
package io.braid.broker.start;
