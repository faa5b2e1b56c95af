package io.braid.broker.scan;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.ImmediateHandler;
import io.braid.broker.pattern.ScanPattern;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.scan.ListMatchesRequest;
import io.braid.protocol.scan.ListMatchesResponse;
import io.braid.protocol.scan.Matches;
import io.braid.protocol.scan.NamedPartition;
import io.braid.protocol.scan.PatternSlots;
import io.braid.protocol.scan.ScanApis;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.Errors;

/** Handles ListMatches, which requires the same permission as a scan of the pattern. */
public record ListMatchesHandler(ScanService service)
        implements ImmediateHandler<ListMatchesRequest, ListMatchesResponse> {
    @Override
    public Executor executor() {
        return service.readers();
    }

    @Override
    public ListMatchesResponse respondNow(Caller caller, short version, ListMatchesRequest request) {
        Optional<ScanPattern> pattern = ScanPattern.of(request.pattern());
        Errors error = request.maxVisited() < 1 ? Errors.INVALID_REQUEST : service.check(caller, pattern);
        return error == Errors.NONE ? page(pattern.orElseThrow(), request) : failure(version, request, error);
    }

    @Override
    public ListMatchesResponse failure(short version, ListMatchesRequest request, Errors error) {
        return new ListMatchesResponse(error, Matches.NONE, PartitionCursor.START);
    }

    private ListMatchesResponse page(ScanPattern pattern, ListMatchesRequest request) {
        ClusterImage image = service.metadata().image();
        List<NamedPartition> found = new ArrayList<>();
        PartitionCursor next = collect(image, pattern, request, found);
        return new ListMatchesResponse(Errors.NONE, new Matches(image.version(), found), next);
    }

    private static PartitionCursor collect(
            ClusterImage image, ScanPattern pattern, ListMatchesRequest request, List<NamedPartition> found) {
        int room = Math.min(request.maxVisited(), ScanApis.MAX_LISTED);
        for (String name : image.topicNames(pattern.prefix(), request.from().topic())) {
            TopicImage topic = pattern.matches(name) ? image.topic(name).orElseThrow() : null;
            int count = topic == null ? 1 : topic.partitionCount();
            for (int partition = request.from().firstPartitionOf(name); partition < count; partition++) {
                if (room-- == 0) {
                    return new PartitionCursor(name, partition);
                }
                if (topic != null && request.slots().contains(PatternSlots.slotOf(name, partition))) {
                    found.add(new NamedPartition(name, topic.id(), partition));
                }
            }
        }
        return PartitionCursor.START;
    }
}
