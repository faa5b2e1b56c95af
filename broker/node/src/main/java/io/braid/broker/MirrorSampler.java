package io.braid.broker;

import io.braid.broker.component.Component;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.link.MirrorActivity;
import io.braid.broker.metrics.MirrorMetrics;
import io.braid.broker.mirror.Mirroring;
import io.braid.image.MirrorLink;
import java.util.List;

/** Publishes the progress of the mirror links as metrics. */
record MirrorSampler(MetadataSource metadata, Mirroring mirroring, MirrorMetrics metrics) implements Component {
    private static final long INTERVAL_MS = 2_000;

    @Override
    public void monitor(Scheduler scheduler) {
        scheduler.every(INTERVAL_MS, this::publish);
    }

    private void publish() {
        List<MirrorLink> links = metadata.image().mirrorLinks();
        metrics.retain(links.stream().map(MirrorLink::name).toList());
        for (MirrorLink link : links) {
            MirrorActivity now = mirroring.progress(link);
            MirrorMetrics.Values values = new MirrorMetrics.Values(
                    now.totals(), !now.errors().isEmpty(), link.paused(), mirroring.syncFails(link));
            metrics.report(link.name(), values);
        }
    }
}
