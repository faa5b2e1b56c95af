/** The settings of resources and restores, and the names and prefixes that select topics. Immutable. */
package io.braid.image.config;
