/** Mirror links, which copy topics from Apache Kafka or another Braid cluster and preserve their offsets. */
package io.braid.broker.mirror;
