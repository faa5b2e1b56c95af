/** Confluent's REST API for the built-in schema registry. Start at {@link io.braid.broker.http.registry.RegistryRoutes}. */
package io.braid.broker.http.registry;
