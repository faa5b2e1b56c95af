/** Makes a restored log usable without its corrupt or missing objects. Start at {@code LogSalvage}. Used by one thread. */
package io.braid.log.salvage;
