/**
 * What all requests below {@code /v1} have in common: {@link io.braid.broker.http.api.HttpApi} checks who asks, finds the route, and answers; {@link
 * io.braid.broker.http.api.Refusal} is the one form of errors.
 *
 * <p>A route turns its request into those of Kafka's protocol and of Braid's own, which {@link io.braid.broker.http.api.Client} hands to the same
 * handlers that serve Kafka clients, on whichever broker. So rights, quotas, audit and checks are the same. Routes run on threads of their own.
 */
package io.braid.broker.http.api;
