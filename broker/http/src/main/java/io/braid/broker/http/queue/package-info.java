/**
 * The routes of queues. They keep no state between requests: each receive is a new member without a session, and its
 * receipts name that member. Start at {@link io.braid.broker.http.queue.WorkerRoutes}. Runs on the HTTP worker threads.
 */
package io.braid.broker.http.queue;
