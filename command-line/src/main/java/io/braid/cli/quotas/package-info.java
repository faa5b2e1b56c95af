/**
 * {@code braid quotas}: sets, lists and deletes client quotas. Start with {@link io.braid.cli.quotas.QuotasCommand}.
 */
package io.braid.cli.quotas;
