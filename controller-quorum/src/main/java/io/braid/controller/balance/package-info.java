/**
 * Plans moves from an image and the loads of shards. Pure. {@link io.braid.controller.balance.Balancer} computes complete
 * plans for operators' commands, and {@link io.braid.controller.balance.AutoBalancer} chooses a few moves per round for the
 * active controller. Both work on a {@link io.braid.controller.balance.Layout} that one thread owns.
 */
package io.braid.controller.balance;
