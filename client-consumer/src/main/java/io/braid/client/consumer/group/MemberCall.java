package io.braid.client.consumer.group;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A request from a membership to the coordinator. Immutable, provided that its message is not modified.
 *
 * @param highestVersion the highest version that the membership supports
 * @param extraTimeoutMs how long the coordinator may delay the response, in addition to the request timeout
 */
record MemberCall(ApiKeys key, int highestVersion, ApiMessage request, long extraTimeoutMs) {}
