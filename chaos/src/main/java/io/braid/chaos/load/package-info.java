/**
 * The clients of a run: producers, manually assigned readers and group members. Read {@link io.braid.chaos.load.Load}
 * first.
 */
package io.braid.chaos.load;
