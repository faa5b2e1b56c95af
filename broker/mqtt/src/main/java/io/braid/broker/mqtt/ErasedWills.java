package io.braid.broker.mqtt;

import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.Erasures;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.utils.Utils;

/** Decides whether an erasure cancels a will, which would otherwise bring an erased payload back. Stateless. */
final class ErasedWills {
    private ErasedWills() {}

    /** A complete erasure of keys covers none, because it has discarded their hashes. */
    static boolean covers(Erasure erasure, String topic, String key) {
        ErasedKeys keys = erasure.keys();
        return erasure.scope().contains(topic)
                && (erasure.erasesTopics()
                        || keys.contains(ErasedKeys.hash(keys.salt(), ByteBuffer.wrap(Utils.utf8(key)))));
    }

    static boolean cancels(Erasure erasure, String topic, Will will) {
        return will.createdMs() <= erasure.requestedMs() && covers(erasure, topic, will.name());
    }

    static boolean isCanceled(Erasures erasures, String topic, Will will) {
        List<Erasure> all = erasures.all();
        for (int i = all.size() - 1; i >= 0 && all.get(i).requestedMs() >= will.createdMs(); i--) {
            Erasure erasure = all.get(i);
            if ((erasure.isActive() || erasure.state() == Erasure.State.COMPLETE) && cancels(erasure, topic, will)) {
                return true;
            }
        }
        return false;
    }
}
