/**
 * Generates Braid's messages, metadata formats and settings from the schemas that docs/internals/messages.md
 * describes. Read {@link io.braid.generator.MessageGenerator} first. The build runs it on one thread.
 */
package io.braid.generator;
