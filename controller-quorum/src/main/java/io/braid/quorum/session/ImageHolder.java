package io.braid.quorum.session;

import io.braid.image.ClusterImage;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a broker's latest image and the futures that wait for a newer one. Any thread may call {@link #image} and
 * {@link #addListener}; the session thread owns the rest.
 */
public final class ImageHolder {
    private static final Logger LOG = LoggerFactory.getLogger(ImageHolder.class);

    private record Waiter(Predicate<ClusterImage> until, CompletableFuture<Void> future) {}

    private final List<ImageListener> listeners = new CopyOnWriteArrayList<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private volatile ClusterImage image = ClusterImage.EMPTY;

    public ClusterImage image() {
        return image;
    }

    public void addListener(ImageListener listener) {
        listeners.add(listener);
    }

    /** Publishes a newer image to the listeners, then completes the waiters. Ignores an older image. */
    public void advance(ClusterImage next) {
        ClusterImage before = image;
        if (next.version() <= before.version()) {
            return;
        }
        image = next;
        for (ImageListener listener : listeners) {
            try {
                listener.onImage(before, next);
            } catch (RuntimeException e) {
                LOG.error("metadata listener failed version={}", next.version(), e);
            }
        }
        List<CompletableFuture<Void>> met = new ArrayList<>();
        for (Iterator<Waiter> each = waiters.iterator(); each.hasNext(); ) {
            Waiter waiter = each.next();
            if (waiter.until().test(next)) {
                each.remove();
                met.add(waiter.future());
            }
        }
        met.forEach(future -> future.complete(null));
    }

    /** Completes the future when the image meets the condition. */
    public void await(Predicate<ClusterImage> until, CompletableFuture<Void> future) {
        if (until.test(image)) {
            future.complete(null);
        } else {
            waiters.add(new Waiter(until, future));
        }
    }

    public void failWaiters(Exception cause) {
        waiters.forEach(waiter -> waiter.future().completeExceptionally(cause));
        waiters.clear();
    }
}
