/**
 * The infrastructure of the REST API under {@code /v1}. {@link io.braid.broker.http.api.HttpApi} authenticates a
 * request, finds its route and sends the response. All errors are reported as an
 * {@link io.braid.broker.http.api.HttpError}.
 *
 * <p>A route translates its request into Kafka and Braid protocol requests, which
 * {@link io.braid.broker.http.api.Client} passes to the handlers that serve Kafka clients, on any broker. Permissions,
 * quotas, auditing and validation are therefore identical. Routes run on dedicated threads.
 */
package io.braid.broker.http.api;
