package io.braid.client;

import io.braid.client.annotation.Internal;
import java.util.List;

/** Holds the routes of topics that the metadata watch covers only by their prefix. Called on the event loop. */
@Internal
public interface PrefixListener {
    /** Returns whether the listener has any such topics. */
    boolean hasTopics();

    /** Reports topics that were created, changed or deleted up to a metadata version, including unused topics. */
    void onChanged(List<String> topics, long version);

    /** Reports that any topic may have changed up to a metadata version. */
    void onChangesLost(long version);
}
