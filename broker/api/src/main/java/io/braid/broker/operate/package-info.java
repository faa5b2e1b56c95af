/**
 * Braid's own requests on the client listeners for inspecting and managing a cluster: shards and their replicas, the
 * status of each broker's replicas, and whether a broker can be stopped. {@link io.braid.broker.operator.OperatorApis}
 * lists the requests; {@link io.braid.broker.operator.RestartCheck} is a pure function. Handlers run on event loops or
 * on the administration threads, and never block.
 */
package io.braid.broker.operate;
