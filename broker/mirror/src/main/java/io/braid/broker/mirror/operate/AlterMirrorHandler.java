package io.braid.broker.mirror.operate;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.mirror.source.PermittedLogins;
import io.braid.broker.mirror.source.SourceSettings;
import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.broker.operator.AlterMirrorRequest.Properties;
import io.braid.broker.operator.AlterMirrorResponse;
import io.braid.controller.Command;
import io.braid.controller.Limits;
import io.braid.controller.MirrorChange;
import io.braid.image.ClusterImage;
import io.braid.image.Footprint;
import io.braid.image.MirrorLink;
import io.braid.image.link.MirrorSource;
import io.braid.image.link.SecretSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Handles AlterMirror, which requires ALTER on the cluster. The controller decides everything that needs no source. */
public final class AlterMirrorHandler implements RespondingHandler<AlterMirrorRequest, AlterMirrorResponse> {
    private static final int MAX_MESSAGE_LENGTH = 1_000;

    private final MetadataSource metadata;
    private final Executor background;
    private final PermittedLogins logins;
    private final SourceProbe probe = new SourceProbe();

    public AlterMirrorHandler(MetadataSource metadata, Executor background, PermittedLogins logins) {
        this.logins = logins;
        this.metadata = metadata;
        this.background = background;
    }

    @Override
    public Executor executorFor(short version, AlterMirrorRequest request) {
        return background;
    }

    @Override
    public CompletableFuture<AlterMirrorResponse> respond(Caller caller, short version, AlterMirrorRequest request) {
        ClusterImage image = metadata.image();
        if (size(request) > Limits.MAX_MIRROR_SOURCE_BYTES) {
            return rejected(
                    Errors.INVALID_REQUEST,
                    "the link's addresses, settings and prefixes exceed " + Limits.MAX_MIRROR_SOURCE_BYTES
                            + " bytes; keep only the source's CA in the trust store");
        }
        Optional<MirrorLink> link = image.mirrorLink(request.link());
        if (link.isEmpty() && request.action() != AlterMirrorRequest.Action.CREATE) {
            return rejected(Errors.RESOURCE_NOT_FOUND, notFound(request.link()));
        }
        return switch (request.action()) {
            case CREATE -> create(request.link(), request.properties());
            case ALTER -> alter(link.get(), request.properties());
            case PAUSE -> submit(link.get(), MirrorChange.AlterLink.pause(true));
            case RESUME -> submit(link.get(), MirrorChange.AlterLink.pause(false));
            case DELETE -> submit(link.get(), new MirrorChange.DeleteLink());
            case PROMOTE -> submit(link.get(), new MirrorChange.Promote(request.scope(), false));
            case FORCE_PROMOTE -> submit(link.get(), new MirrorChange.Promote(request.scope(), true));
            case CANCEL_PROMOTION -> submit(link.get(), new MirrorChange.CancelPromotion(request.scope()));
        };
    }

    private static long size(AlterMirrorRequest request) {
        Properties properties = request.properties();
        MirrorSource source = new MirrorSource(
                properties.bootstrapServers().orElse(""), properties.settings().orElse(SecretSettings.NONE), "");
        return Footprint.of(source)
                + Footprint.ofText(request.link())
                + Footprint.ofText(request.scope().name())
                + properties.prefixes().orElse(List.of()).stream()
                        .mapToLong(Footprint::ofText)
                        .sum();
    }

    static String notFound(String link) {
        return "the mirror link " + link.substring(0, Math.min(link.length(), 100))
                + " does not exist; to list the links, run braid mirror list";
    }

    private CompletableFuture<AlterMirrorResponse> create(String name, Properties properties) {
        return withSource(
                name,
                metadata.runtime().randomUuid(),
                properties.bootstrapServers().orElse(""),
                properties.settings().orElse(SecretSettings.NONE)::reveal,
                source -> new MirrorChange.CreateLink(
                        name,
                        source,
                        properties.prefixes().orElse(List.of()),
                        properties.bytesPerSecond().orElse(MirrorLink.UNLIMITED)));
    }

    private CompletableFuture<AlterMirrorResponse> alter(MirrorLink link, Properties properties) {
        Function<Optional<MirrorSource>, MirrorChange> change = source -> new MirrorChange.AlterLink(
                source, properties.prefixes(), properties.bytesPerSecond(), Optional.empty());
        if (properties.bootstrapServers().isEmpty() && properties.settings().isEmpty()) {
            return submit(link, change.apply(Optional.empty()));
        }
        MirrorSource old = link.source();
        String servers = properties.bootstrapServers().orElse(old.bootstrapServers());
        if (properties.settings().isEmpty() && !servers.equals(old.bootstrapServers()) && hasLogin(old)) {
            return rejected(
                    Errors.INVALID_REQUEST,
                    "the broker does not send the link's stored credentials to a new address; give the client settings"
                            + " again with --command-config");
        }
        return withSource(
                link.name(),
                link.id(),
                servers,
                () -> properties.settings().isPresent()
                        ? properties.settings().get().reveal()
                        : logins.reveal(old),
                source -> change.apply(Optional.of(source)));
    }

    private static boolean hasLogin(MirrorSource source) {
        return source.settings().reveal().keySet().stream()
                .anyMatch(key -> key.startsWith("sasl.") || key.startsWith("ssl.keystore."));
    }

    /** Validates the settings, connects to the source, and submits the change that stores the source. */
    private CompletableFuture<AlterMirrorResponse> withSource(
            String name,
            Uuid linkId,
            String servers,
            Supplier<Map<String, String>> given,
            Function<MirrorSource, MirrorChange> change) {
        SourceSettings settings;
        SecretSettings accepted;
        try {
            settings = SourceSettings.of(servers, given.get(), logins);
            accepted = logins.toStored(settings);
        } catch (IllegalArgumentException e) {
            return rejected(Errors.INVALID_CONFIG, e.getMessage());
        }
        List<String> warnings = settings.ignored().isEmpty()
                ? List.of()
                : List.of(shortened(
                        "these client settings have no effect on a link: " + String.join(", ", settings.ignored())));
        CompletableFuture<String> probed = probe.clusterId(metadata.runtime(), name, settings);
        return probed.thenCompose(clusterId -> submit(
                        linkId, change.apply(new MirrorSource(settings.toString(), accepted, clusterId)), warnings))
                .exceptionallyCompose(failure -> probed.isCompletedExceptionally()
                        ? rejected(Errors.INVALID_CONFIG, failure.getCause().getMessage())
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<AlterMirrorResponse> submit(MirrorLink link, MirrorChange change) {
        return submit(link.id(), change, List.of());
    }

    private CompletableFuture<AlterMirrorResponse> submit(Uuid linkId, MirrorChange change, List<String> warnings) {
        return metadata.submit(new Command.Mirror(linkId, change)).thenApply(result -> {
            if (!result.ok()) {
                return new AlterMirrorResponse(result.error(), result.message());
            }
            if (change instanceof MirrorChange.CancelPromotion && result.value() == 0) {
                return new AlterMirrorResponse(0, List.of("no promotion of these topics was in progress"));
            }
            return new AlterMirrorResponse(change instanceof MirrorChange.Promote ? result.value() : 0, warnings);
        });
    }

    private static CompletableFuture<AlterMirrorResponse> rejected(Errors error, String message) {
        return CompletableFuture.completedFuture(new AlterMirrorResponse(error, shortened(message)));
    }

    private static String shortened(String message) {
        return message.length() <= MAX_MESSAGE_LENGTH ? message : message.substring(0, MAX_MESSAGE_LENGTH) + "...";
    }

    @Override
    public AlterMirrorResponse failure(short version, AlterMirrorRequest request, Errors error) {
        return new AlterMirrorResponse(error, error.message());
    }
}
