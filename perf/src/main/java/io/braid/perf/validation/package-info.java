/** The cost of schema validation. Start at {@link io.braid.perf.validation.ValidationCommand}. */
package io.braid.perf.validation;
