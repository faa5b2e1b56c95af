/**
 * Executes the metadata's pending erasures on this broker's logs and archives, on the thread {@code braid-erasure}. Start
 * reading at {@link io.braid.broker.erase.LocalErasures}.
 */
package io.braid.broker.erase;
