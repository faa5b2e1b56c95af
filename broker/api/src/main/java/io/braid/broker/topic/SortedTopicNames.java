package io.braid.broker.topic;

import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.TopicImage;
import java.util.Collection;
import java.util.List;

/**
 * The names of all topics in order, for answers that go through them page by page. It is made when it is first asked
 * for, and then kept up with what changes: a page costs its own size, and what changed since the page before.
 *
 * <p>Safe for any thread; the first call sorts all names, so call it where that may take its time (half a second for a
 * million). Some 5 bytes of heap a topic.
 */
public final class SortedTopicNames {

    /** Where more than one in so many changed, sorting again is cheaper than putting them in their places. */
    private static final int MANY_CHANGES = 4;

    private ClusterImage image = ClusterImage.EMPTY;
    private SortedNames names = SortedNames.EMPTY;

    /** The names in {@code wanted}, or in a newer image that was asked for before. */
    public synchronized List<String> of(ClusterImage wanted) {
        return upTo(wanted);
    }

    /**
     * The names that begin with {@code prefix}, from {@code first} on: a view, which costs a search.
     *
     * @param first "" for all of them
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
