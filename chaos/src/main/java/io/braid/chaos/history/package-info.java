/**
 * The client operations of a run and the JSON Lines file that stores them. Read {@link io.braid.chaos.history.Op}
 * first.
 */
package io.braid.chaos.history;
