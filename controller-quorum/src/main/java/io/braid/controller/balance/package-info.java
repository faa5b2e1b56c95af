/**
 * Plans shard moves that balance the brokers or drain one. Pure: computes moves from an image and shard loads. Start
 * with {@link io.braid.controller.balance.Balancer}, which works on a {@link io.braid.controller.balance.Layout} that
 * one thread owns.
 */
package io.braid.controller.balance;
