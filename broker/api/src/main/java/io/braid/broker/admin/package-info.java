/**
 * Handlers for configurations, ACLs and the rest of cluster administration, and the limits on response size.
 *
 * <p>Read {@link io.braid.broker.admin.AdminHandlers} first: it registers these handlers, and those for metadata and
 * topics. Handlers run on network event loops and must not block.
 */
package io.braid.broker.admin;
