package io.braid.log.archive;

import java.util.List;

/** The jobs of one leader epoch. Their unpublished results are discarded with them. */
record Leadership(
        CatalogPublisher publisher,
        ArchiveRun run,
        CompactedUploads compacted,
        Uploads uploads,
        Rewrites rewrites,
        Sweeps sweeps,
        Scrubs scrubs,
        Rollbacks rollbacks) {
    static Leadership start(ReplicaArchive replica, CatalogFollower follower, Leader leader) {
        CatalogPublisher publisher = new CatalogPublisher(replica, leader.epoch());
        ArchiveRun run = new ArchiveRun(publisher);
        CompactedUploads compacted = new CompactedUploads(publisher, run);
        return new Leadership(
                publisher,
                run,
                compacted,
                new Uploads(publisher, compacted),
                new Rewrites(publisher, run, compacted),
                new Sweeps(publisher, leader),
                new Scrubs(replica),
                new Rollbacks(publisher, follower));
    }

    int epoch() {
        return publisher.writer.leaderEpoch();
    }

    List<ArchiveJob> jobs() {
        return List.of(publisher, compacted, uploads, rewrites, sweeps, scrubs, rollbacks);
    }
}
