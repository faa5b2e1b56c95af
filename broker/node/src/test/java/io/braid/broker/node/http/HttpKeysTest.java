package io.braid.broker.node.http;

import io.braid.broker.node.TestNode;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests reads and appends by key over HTTP. Each part has a separate file, and all share one node. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpKeysTest {
    private TestNode shared;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        shared = TestNode.start(data, "stream.listener", "127.0.0.1:0", "log.rewrite.interval.ms", "50");
    }

    @AfterAll
    void stop() {
        shared.close();
    }

    @Nested
    class Reads extends KeyReadCases {
        Reads() {
            super(shared);
        }
    }

    @Nested
    class Filters extends KeyFilterCases {
        Filters() {
            super(shared);
        }
    }

    @Nested
    class Appends extends KeyAppendCases {
        Appends() {
            super(shared);
        }
    }

    @Nested
    class AtomicAppends extends AtomicAppendCases {
        AtomicAppends() {
            super(shared);
        }
    }

    @Nested
    class Deletions extends KeyDeletionCases {
        Deletions() {
            super(shared);
        }
    }

    @Nested
    class Proxy extends KeyProxyCases {
        Proxy() {
            super(shared);
        }
    }

    @Nested
    class Following extends KeyFollowCases {
        Following() {
            super(shared);
        }
    }

    @Nested
    class GroupWaits extends GroupWaitCases {
        GroupWaits() {
            super(shared);
        }
    }
}
