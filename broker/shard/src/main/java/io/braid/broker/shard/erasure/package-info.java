/** Hides erased records until their logs have been rewritten. */
package io.braid.broker.shard.erasure;
