/**
 * The routes of queues. They keep no state between requests: each receive is a new member without a session, and its
 * receipts name that member. Start at {@link io.braid.broker.http.queue.WorkerRoutes}. Runs on the HTTP worker threads.
 *
 * <p>If a worker disconnects before the node has sent the response, its records return to the queue, and the delivery
 * does not count. If the response is lost later, their locks expire.
 */
package io.braid.broker.http.queue;
