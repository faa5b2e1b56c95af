/**
 * Reads and conditional appends by key. Start with {@link io.braid.protocol.keys.KeyPlacement}, which says where the
 * records of a key can be, and {@link io.braid.protocol.keys.KeyReader}, which reads them.
 */
package io.braid.protocol.keys;
