package io.braid.broker.http.record.read;

import io.braid.broker.http.api.HttpError;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.cursor.Position;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/**
 * Ties a position (an ETag, an event id or a cursor) to a topic id, so that it is not applied to a later topic with the
 * same name. The id follows the offsets: {@code 0:17,3:5@Xc0VbAq3TlWb8yFhJ1n5Zg}. A position without an id is valid for
 * any topic. It can end with the partitions' leader epochs, such as {@code ~0:2,3:1}. Immutable.
 *
 * @param topicId the id of the topic that currently has the name
 * @param sourceId the id of the topic that a link copied it from, whose positions are valid as far as it was copied
 * @param withEpochs whether an ETag includes the leader epoch; false while the cluster may contain nodes that cannot parse it
 */
public record TopicTag(String topicId, Optional<String> sourceId, boolean withEpochs) {
    private static final Pattern END = Pattern.compile("([0-9]{1,18})(?:@[^~]*(?:~[0-9]+:([0-9]{1,9}))?)?");
    private static final Pattern TAGGED = Pattern.compile(".*@[A-Za-z0-9_-]{22}(~[0-9:,]*|~p\\.[A-Za-z0-9_-]*)?");

    public static TopicTag of(TopicImage topic, ClusterImage image) {
        return new TopicTag(
                topic.id().toString(),
                Optional.of(topic.sourceId())
                        .filter(id -> !id.equals(Uuid.ZERO_UUID))
                        .map(Uuid::toString),
                image.metadataVersion() >= MetadataVersion.ETAG_EPOCHS);
    }

    /** Returns a position without its topic id. */
    static String strip(String position) {
        return hasTopicId(position) ? position.substring(0, position.lastIndexOf('@')) : position;
    }

    private static boolean hasTopicId(String position) {
        return position.indexOf('@') >= 0 && TAGGED.matcher(position).matches();
    }

    /** Returns which topic has issued a cursor. */
    RecordQuery.Origin originOf(Cursor cursor) {
        String id = cursor.topicId().toString();
        if (id.equals(topicId) || cursor.topicId().equals(Uuid.ZERO_UUID)) {
            return RecordQuery.Origin.TOPIC;
        }
        return sourceId.filter(id::equals).isPresent() ? RecordQuery.Origin.SOURCE : RecordQuery.Origin.DELETED_TOPIC;
    }

    /** Whether an ETag names the id of an unrelated topic. */
    public boolean isStale(String etag) {
        return hasTopicId(etag) && !etag.contains("@" + topicId) && !isFromSource(etag);
    }

    public boolean isFromSource(String position) {
        return sourceId.filter(id -> position.contains("@" + id)).isPresent();
    }

    /** Adds the topic id after the offsets, and before any epochs. */
    String appendTo(String position) {
        int epochs = position.indexOf('~');
        int end = epochs < 0 ? position.length() : epochs;
        return position.substring(0, end) + "@" + topicId + position.substring(end);
    }

    /** Returns the ETag of a partition's end without quotes, such as {@code 17@Xc0VbAq3TlWb8yFhJ1n5Zg~0:2}. */
    public String text(int partition, Position end) {
        return appendTo(end.offset() + (withEpochs && end.hasEpoch() ? "~" + partition + ":" + end.epoch() : ""));
    }

    /** Returns the end that an ETag names, whichever topic and partition it belongs to. */
    public Optional<Position> endIn(String etag) {
        Matcher parts = END.matcher(etag);
        if (!parts.matches()) {
            return Optional.empty();
        }
        int epoch = parts.group(2) == null || isFromSource(etag) ? Position.NO_EPOCH : Integer.parseInt(parts.group(2));
        return Optional.of(new Position(Long.parseLong(parts.group(1)), epoch));
    }

    public static String quote(String etag) {
        return '"' + etag + '"';
    }

    public static HttpError recreated(String topic) {
        return new HttpError(
                HttpResponseStatus.GONE,
                "TOPIC_RECREATED",
                "the position belongs to a deleted topic, not to the current topic " + topic
                        + "; read it from the beginning");
    }
}
