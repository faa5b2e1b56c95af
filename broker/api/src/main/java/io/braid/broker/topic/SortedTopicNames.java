package io.braid.broker.topic;

import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.TopicImage;
import java.util.Collection;
import java.util.List;

/**
 * The sorted names of all topics, for paginated responses. The list is built on first use and then updated
 * incrementally, so a page costs its own size plus the changes since the previous page.
 *
 * <p>Thread-safe. The first call sorts all names, which takes half a second per million, so make it on a background
 * thread. Uses about 5 bytes of heap per topic.
 */
public final class SortedTopicNames {

    /** If more than one topic in this many has changed, sorting again is cheaper than an incremental update. */
    private static final int MANY_CHANGES = 4;

    private ClusterImage image = ClusterImage.EMPTY;
    private SortedNames names = SortedNames.EMPTY;

    /** Returns the topic names in the image {@code wanted}, or in a newer image if one was already requested. */
    public synchronized List<String> of(ClusterImage wanted) {
        return upTo(wanted);
    }

    /**
     * Returns a sublist of the names with {@code prefix}, starting at {@code first}. Costs a binary search.
     *
     * @param first "" to start at the first name
     */
    public synchronized List<String> of(ClusterImage wanted, String prefix, String first) {
        return upTo(wanted).from(prefix, first);
    }

    private SortedNames upTo(ClusterImage wanted) {
        if (wanted.version() > image.version()) {
            names = names.isEmpty() ? sorted(wanted) : changed(wanted);
            image = wanted;
        }
        return names;
    }

    private SortedNames changed(ClusterImage wanted) {
        ImageChanges changes = wanted.changesSince(image);
        int count = changes.topicsCreated().size() + changes.topicsDeleted().size();
        return count > wanted.topicCount() / MANY_CHANGES
                ? sorted(wanted)
                : names.with(namesOf(changes.topicsDeleted()), namesOf(changes.topicsCreated()));
    }

    private static SortedNames sorted(ClusterImage image) {
        String[] all = new String[image.topicCount()];
        int[] count = {0};
        image.forEachTopic(topic -> all[count[0]++] = topic.name());
        return SortedNames.of(all);
    }

    private static Collection<String> namesOf(List<TopicImage> topics) {
        return topics.stream().map(TopicImage::name).toList();
    }
}
