/** The types of configuration values, and the tables that validate them. */
package io.braid.broker.config.value;
