/**
 * Paged requests for data that Kafka's protocol cannot page, so that memory use on clients and brokers does not depend
 * on the number of topics, groups, members or partitions. {@link io.braid.protocol.page.PageApis} lists them. Each page
 * contains the cursor for the next. A message is owned by the thread that created it.
 */
package io.braid.protocol.page;
