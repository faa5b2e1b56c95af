/** Selects records by their decoded fields. Start with {@link io.braid.broker.schema.filter.FieldFilter}. Runs on the caller's thread. */
package io.braid.broker.schema.filter;
