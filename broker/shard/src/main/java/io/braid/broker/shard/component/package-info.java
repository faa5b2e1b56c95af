/** What the parts of a shard have in common: their host, their services and their messages. */
package io.braid.broker.shard.component;
