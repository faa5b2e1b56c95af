package io.braid.broker.mirror.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.broker.access.Caller;
import io.braid.broker.feed.FeedApis;
import io.braid.broker.feed.SyncErasuresRequest;
import io.braid.broker.feed.SyncErasuresResponse;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.ErasureDecisions;
import io.braid.controller.Limits;
import io.braid.image.ClusterImage;
import io.braid.image.Erasure;
import io.braid.image.ErasureTarget;
import io.braid.image.MetadataRecord.ErasureProgressed;
import io.braid.image.Standby;
import io.braid.image.TopicImage;
import io.braid.image.config.TopicScope;
import io.braid.image.receipt.ErasureLocation;
import io.braid.image.receipt.ErasureStep;
import io.braid.protocol.text.ControlCharacters;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/** Handles SyncErasures. It requires READ, because the response has the hashes of keys. */
final class ErasuresHandler extends FeedHandler<SyncErasuresRequest, SyncErasuresResponse> {
    private static final long PAGE_BYTES = 1 << 20;
    private static final int MAX_NAME_CHARS = 600;

    ErasuresHandler(FeedHandlers node) {
        super(node, AclOperation.READ, SyncErasuresResponse::new);
    }

    @Override
    CompletableFuture<SyncErasuresResponse> respond(Caller caller, SyncErasuresRequest request, Prefixes prefixes) {
        ClusterImage image = node.metadata().image();
        if (!isValid(request)) {
            return CompletableFuture.completedFuture(new SyncErasuresResponse(Errors.INVALID_REQUEST));
        }

        Standby standby = new Standby(
                request.linkId(),
                locationOf(request),
                prefixes.stream().map(TopicScope::prefix).toList());
        long nowMs = node.metadata().runtime().wallMs();
        List<ErasureProgressed> reports = request.outcomes().stream()
                .flatMap(outcome -> report(image, standby, outcome, nowMs).stream())
                .toList();
        return submitUnless(image.erasures().standbys().contains(standby), new Command.AlterStandby(standby))
                .thenCompose(registered -> registered.ok()
                        ? submitUnless(reports.isEmpty(), new Command.ReportErasures(Erasure.State.RUNNING, reports))
                        : CompletableFuture.completedFuture(registered))
                .thenApplyAsync(
                        result -> result.ok()
                                ? page(standby, Set.copyOf(request.wanted()))
                                : new SyncErasuresResponse(result.error()),
                        node.background());
    }

    /**
     * Registers a link that may read only some of its topics, because receipts must wait for its copies too. Its scopes
     * shrink to what those topics have in common, so that a tenant does not delay the receipts of others.
     */
    @Override
    CompletableFuture<?> onRejected(Caller caller, SyncErasuresRequest request) {
        ClusterImage image = node.metadata().image();
        if (!isValid(request)) {
            return super.onRejected(caller, request);
        }

        ErasureLocation location = locationOf(request);
        List<Standby> standbys = image.erasures().standbys();
        Optional<Standby> known =
                standbys.stream().filter(one -> one.location().equals(location)).findAny();
        List<TopicScope> scopes = new Prefixes(request.prefixes())
                .stream()
                        .flatMap(prefix -> Stream.concat(
                                known.stream()
                                        .flatMap(one -> one.scopes().stream())
                                        .map(TopicScope::name)
                                        .filter(name -> name.startsWith(prefix)),
                                image.topicsAfter(TopicScope.prefix(prefix), "").stream()
                                        .filter(topic -> !topic.internal()
                                                && node.authorizer().quietly().allowsRead(caller, topic))
                                        .map(TopicImage::name))
                                .reduce(ErasuresHandler::commonPrefix)
                                .stream())
                        .map(TopicScope::prefix)
                        .toList();
        Standby standby = new Standby(request.linkId(), location, scopes);
        // Half of the entries remain for links with all permissions.
        boolean full = known.isEmpty() && standbys.size() >= ErasureDecisions.MAX_STANDBYS / 2;
        return submitUnless(scopes.isEmpty() || full || standbys.contains(standby), new Command.AlterStandby(standby));
    }

    private static String commonPrefix(String one, String other) {
        int length = Arrays.mismatch(one.toCharArray(), other.toCharArray());
        return length < 0 ? one : one.substring(0, length);
    }

    private static boolean isValid(SyncErasuresRequest request) {
        return !request.standby().isEmpty()
                && request.outcomes().size() <= FeedApis.PAGE_ITEMS
                && request.prefixes().size() <= Limits.MAX_MIRROR_PREFIXES
                && Stream.concat(Stream.of(request.standby()), request.prefixes().stream())
                        .allMatch(name -> name.length() <= MAX_NAME_CHARS);
    }

    /** The suffix depends on the link's secret id, so another client cannot report for this location. */
    private static ErasureLocation locationOf(SyncErasuresRequest request) {
        String suffix = UUID.nameUUIDFromBytes(request.linkId().toString().getBytes(UTF_8))
                .toString()
                .substring(24);
        return new ErasureLocation(
                ErasureLocation.Kind.STANDBY, ControlCharacters.escape(request.standby()) + "/" + suffix);
    }

    private CompletableFuture<CommandResult> submitUnless(boolean needless, Command command) {
        return needless
                ? CompletableFuture.completedFuture(CommandResult.done(0))
                : node.metadata().submit(command);
    }

    /** Returns the change that an outcome makes to its receipt, if any. */
    static Optional<ErasureProgressed> report(
            ClusterImage image, Standby standby, SyncErasuresRequest.Outcome outcome, long nowMs) {
        String obstacle = ControlCharacters.escape(outcome.obstacle());
        ErasureStep step = !outcome.ended()
                ? ErasureStep.pending(standby.location(), obstacle)
                : obstacle.isEmpty()
                        ? ErasureStep.complete(standby.location(), nowMs)
                        : ErasureStep.abandoned(standby.location(), nowMs, obstacle);
        return image.erasures()
                .get(outcome.id())
                .filter(standby::copies)
                .filter(erasure -> erasure.step(step.location())
                        .filter(old -> old.repeats(step) || (old.isAbandoned() && step.isPending()))
                        .isEmpty())
                .map(erasure -> new ErasureProgressed(erasure.id(), List.of(step), false));
    }

    private SyncErasuresResponse page(Standby standby, Set<Long> wanted) {
        List<Erasure> running = node.metadata().image().erasures().pending().stream()
                .filter(standby::copies)
                .toList();
        List<Erasure> page = new ArrayList<>();
        long bytes = 0;
        for (Erasure erasure : running) {
            if (bytes < PAGE_BYTES && wanted.contains(erasure.id())) {
                page.add(erasure.with(
                        erasure.state(),
                        erasure.targets().stream()
                                .filter(target -> target.kind() == ErasureTarget.Kind.KEYS
                                        || standby.scopes().stream().anyMatch(scope -> scope.contains(target.name())))
                                .toList()));
                bytes += erasure.bytes();
            }
        }
        return new SyncErasuresResponse(running.stream().map(Erasure::id).toList(), page);
    }
}
