package io.braid.broker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.OpenApiFile;
import io.braid.broker.http.api.Route;
import io.braid.broker.http.record.RecordRoutes;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Checks that the OpenAPI file lists exactly the implemented routes and their parameters. */
class HttpDescriptionTest {
    private static final Set<String> METHODS = Set.of("get", "post", "patch", "put", "delete");

    @Test
    void descriptionMatchesTheRoutes() throws IOException {
        Map<String, Set<String>> routes = new TreeMap<>();
        Cluster cluster = new Cluster(1, null, null);
        for (Route route : HttpInterface.routes(
                cluster,
                null,
                false,
                Map::of,
                Optional.empty(),
                HttpInterface.dataRoutes(cluster, null, new RecordRoutes(cluster, null, null, null, null)))) {
            routes.put(
                    route.method().toLowerCase(Locale.ROOT) + " " + route.template(),
                    new TreeSet<>(route.parameters()));
        }
        JsonNode description = new ObjectMapper().readTree(OpenApiFile.read());
        Map<String, Set<String>> described = new TreeMap<>();
        description
                .get("paths")
                .properties()
                .forEach(path -> path.getValue().properties().forEach(operation -> {
                    if (METHODS.contains(operation.getKey())) {
                        described.put(
                                operation.getKey() + " " + path.getKey(), parameters(operation.getValue(), "query"));
                    }
                }));
        assertThat(described).isEqualTo(routes);
    }

    @Test
    void pathVariablesAreDescribedAndReferencesResolve() throws IOException {
        JsonNode description = new ObjectMapper().readTree(OpenApiFile.read());
        description.get("paths").properties().forEach(path -> {
            Set<String> variables = new TreeSet<>();
            for (String segment : path.getKey().split("/", -1)) {
                if (segment.startsWith("{")) {
                    variables.add(segment.substring(1, segment.length() - 1));
                }
            }
            assertThat(parameters(path.getValue(), "path")).as(path.getKey()).isEqualTo(variables);
        });
        for (JsonNode reference : description.findValues("$ref")) {
            assertThat(description.at(reference.asText().substring(1)).isMissingNode())
                    .as(reference.asText())
                    .isFalse();
        }
    }

    @Test
    void everyOperationHasItsOwnId() throws IOException {
        JsonNode paths = new ObjectMapper().readTree(OpenApiFile.read()).get("paths");

        assertThat(paths.findParents("responses"))
                .extracting(operation -> operation.path("operationId").asText())
                .doesNotContain("")
                .doesNotHaveDuplicates();
    }

    @Test
    void failedWritesDescribeTheirRecordsAndTags() throws IOException {
        JsonNode paths = new ObjectMapper().readTree(OpenApiFile.read()).get("paths");

        assertThat(paths.get("/v1/topics/{topic}/records")
                        .at("/post/responses/default")
                        .findValues("records"))
                .hasSize(1);
        for (String write : List.of("records", "keys", "keys/{key}")) {
            assertThat(paths.get("/v1/topics/{topic}/" + write)
                            .at("/post/responses/412/headers")
                            .has("ETag"))
                    .as(write)
                    .isTrue();
        }
    }

    private static Set<String> parameters(JsonNode of, String place) {
        Set<String> names = new TreeSet<>();
        of.path("parameters").forEach(parameter -> {
            if (parameter.get("in").asText().equals(place)) {
                names.add(parameter.get("name").asText());
            }
        });
        return names;
    }
}
