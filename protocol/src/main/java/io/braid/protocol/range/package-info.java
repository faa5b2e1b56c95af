/** Set operations on sorted ranges of partition numbers, shared by the consumer and the group coordinator. */
package io.braid.protocol.range;
