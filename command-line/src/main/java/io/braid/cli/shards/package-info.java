/**
 * {@code braid shards}: lists, moves and balances shards, and elects their leaders. Start with
 * {@link io.braid.cli.shards.ShardsCommand}.
 */
package io.braid.cli.shards;
