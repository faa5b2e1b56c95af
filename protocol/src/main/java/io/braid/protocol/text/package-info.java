/** Escaping of untrusted strings for terminals and logs. */
package io.braid.protocol.text;
