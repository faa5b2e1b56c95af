/**
 * The identity and authorization of callers.
 *
 * <p>Every request carries a {@link io.braid.broker.access.Caller}, and every handler consults an
 * {@link io.braid.broker.access.Authorizer} before it accesses any state. A node without access control uses
 * {@link io.braid.broker.access.Authorizer#ALLOW_ALL}.
 *
 * <p>Start with {@link io.braid.broker.access.Authorizer}. All classes are immutable and may be used from any thread.
 */
package io.braid.broker.access;
