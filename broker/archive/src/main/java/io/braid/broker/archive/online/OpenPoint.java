package io.braid.broker.archive.online;

import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.RestorePoint;
import io.braid.broker.handler.MetadataSource;
import io.braid.image.ClusterImage;
import io.braid.log.store.MeteredStore;
import io.braid.log.store.StoreOperation;
import java.io.IOException;

/**
 * A restore point with its downloaded metadata.
 *
 * @param store counts only the requests of one restore
 */
record OpenPoint(MeteredStore store, RestorePoint point, ClusterImage image) {

    /** Blocks. The metadata shares its unchanged topics with {@code live}. */
    static OpenPoint load(MeteredStore store, PointId id, MetadataSource live) throws IOException {
        RestorePoint point = RestorePoint.load(store, id);
        return new OpenPoint(store, point, point.image(store, live.image(), live.temporaryTopicFiles()));
    }

    String name() {
        return point.id().name();
    }

    long downloadedBytes() {
        return store.totals(StoreOperation.GET).bytes();
    }
}
