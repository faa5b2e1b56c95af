/** The JSON output that Braid's tools print for other programs. */
package io.braid.protocol.json;
