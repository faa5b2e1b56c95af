/**
 * The controller's decision logic. {@code decide(command, image)} returns a result and records without changing
 * anything; applying the records yields the next image. Start with {@link io.braid.controller.MetadataState}. Pure:
 * uses no clock, thread, socket, file or random source. The command carries any random or time-dependent values.
 */
package io.braid.controller;
