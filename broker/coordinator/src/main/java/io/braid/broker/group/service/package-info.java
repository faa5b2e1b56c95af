/** Connects the group coordinator to threads, logs and metrics. Start with {@link io.braid.broker.group.service.GroupService}. */
package io.braid.broker.group.service;
