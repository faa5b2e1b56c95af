package io.braid.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.access.Identity;
import io.braid.broker.http.Requests;
import io.braid.protocol.Principal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Table tests for routing, query parsing, cross-site checks and authentication. */
class HttpRulesTest {
    private static final Route.Handler NONE = call -> new CompletableFuture<>();

    // ---- routes

    @ParameterizedTest
    @CsvSource({
        "GET,    /v1/topics,             /v1/topics,            {}",
        "HEAD,   /v1/topics,             /v1/topics,            {}",
        "GET,    /v1/topics/a%2Fb+c,     /v1/topics/{topic},    {topic=a/b+c}",
        "GET,    /v1/topics/a/fixed,     /v1/topics/{t}/fixed,  {t=a}",
        "DELETE, /v1/topics,             405,                   GET",
        "GET,    /v1/topics/,            404,                   ",
        "GET,    /v1/topics/a/other,     404,                   ",
        "GET,    /v1/topics/%f,          400,                   ",
        "GET,    /v1/topics/%ff,         400,                   ",
    })
    void requestFindsItsRoute(String method, String path, String template, String rest) {
        Router router = new Router(List.of(
                Route.get("/v1/topics", NONE),
                Route.get("/v1/topics/{topic}", NONE),
                Route.get("/v1/topics/{t}/fixed", NONE)));
        if (template.startsWith("/")) {
            Router.Match match = router.find(method, path);
            assertThat(match.route().template()).isEqualTo(template);
            assertThat(match.path()).hasToString(rest);
        } else {
            assertThatThrownBy(() -> router.find(method, path))
                    .isInstanceOfSatisfying(
                            HttpError.class,
                            rejection -> assertThat(rejection.status().code()).isEqualTo(Integer.parseInt(template)))
                    .hasMessageContaining(rest == null ? "" : rest);
        }
    }

    // ---- queries

    @Test
    void queryParsesKnownParametersAndRejectsOthers() {
        Query query = Query.parse("a=1+2%2B&b&n=7", Set.of("a", "b", "n"));
        assertThat(query.text("a")).hasValue("1 2+");
        assertThat(query.flag("b")).isTrue();
        assertThat(query.flag("c")).isFalse();
        assertThat(query.number("n", 1, 1, 7)).isEqualTo(7);
        assertThatThrownBy(() -> query.number("n", 1, 1, 6)).hasMessageContaining("n=7");
        assertThatThrownBy(() -> Query.parse("x=1", Set.of("a")))
                .hasMessageContaining("x")
                .hasMessageContaining("a");
        assertThatThrownBy(() -> Query.parse("a=1&a=2", Set.of("a"))).hasMessageContaining("more than once");
        assertThat(Query.time("1970-01-01T00:00:01Z")).isEqualTo(1000);
        assertThat(Query.time("1970-01-01T01:00:01 01:00")).as("an unescaped +").isEqualTo(1000);
        assertThatThrownBy(() -> Query.time("yesterday")).hasMessageContaining("yesterday");
    }

    @ParameterizedTest
    @CsvSource({
        "a=1;b=2,          1;b=2",
        "a=1#2,            1#2",
        "a==1=,            =1=",
        "&&a=1&,           1",
        "a=,               ''",
        "%61=%F0%9F%8C%BB, 🌻",
        "a=%EF%BF%BD,      \uFFFD",
        "a=Ã©%C3%A9,       éé", // one character per unescaped byte
        "a=Ã©+1,           é 1",
    })
    void queryValueIsDecoded(String query, String value) {
        assertThat(Query.parse(query, Set.of("a", "b")).text("a")).hasValue(value);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"a=%", "a=%1", "a=%1&b", "a=%zz", "a=%ff", "a=%C3", "a=é", "%ff=1", "=", "=a", "b&=a=1", "?a=1"})
    void malformedQueryIsRejected(String query) {
        assertThatThrownBy(() -> Query.parse(query, Set.of("a", "b")))
                .isInstanceOfSatisfying(
                        HttpError.class, error -> assertThat(error.code()).isEqualTo("INVALID_REQUEST"));
    }

    @Test
    void plusInAPathIsLiteral() {
        assertThat(UrlDecoding.pathSegment("a+b%20c;d#e")).isEqualTo("a+b c;d#e");
    }

    // ---- cross-site requests

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:9644,  ,                          true",
        "localhost,       http://localhost,          true",
        "[::1]:9644,      http://[::1]:9644,         true",
        "LocalHost:1,     http://localhost:1,        true",
        "a.example:9644,  https://a.example:9644,    true",
        "evil.example,    ,                          false",
        "evil.example,    http://evil.example,       false",
        "127.0.0.1:9644,  http://127.0.0.1:1,        false",
        "127.0.0.1:9644,  https://evil.example,      false",
        "127.0.0.1:9644,  null,                      false",
        "127.0.0.1.evil.example, ,                   false",
    })
    void crossOriginRequestsAreRejected(String host, String origin, boolean allowed) {
        CrossSiteCheck sites = new CrossSiteCheck(List.of("a.example"));
        Map<String, String> headers = origin == null ? Map.of("host", host) : Map.of("host", host, "origin", origin);
        if (allowed) {
            sites.check(Requests.of("GET", "/v1/topics", headers));
        } else {
            assertThatThrownBy(() -> sites.check(Requests.of("GET", "/v1/topics", headers)))
                    .isInstanceOfSatisfying(
                            HttpError.class,
                            rejection -> assertThat(rejection.status().code()).isEqualTo(403));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "application/json,                  true",
        "Application/JSON; charset=utf-8,   true",
        "text/plain,                        false",
        "text/plain; application/json,      false",
        ",                                  false",
    })
    void writesRequireTheJsonContentType(String type, boolean allowed) {
        Map<String, String> headers = type == null ? Map.of() : Map.of("content-type", type);
        CrossSiteCheck sites = new CrossSiteCheck(List.of());
        if (allowed) {
            sites.check(Requests.of("POST", "/v1/topics", headers));
        } else {
            assertThatThrownBy(() -> sites.check(Requests.of("POST", "/v1/topics", headers)))
                    .isInstanceOf(HttpError.class);
        }
    }

    // ---- authentication

    @ParameterizedTest
    @CsvSource({
        // secured, remotely reachable, client address, TLS, Authorization header, outcome
        "false, false, 127.0.0.1, false, ,                  ANONYMOUS",
        "false, false, 10.0.0.1,  false, ,                  403",
        "false, true,  10.0.0.1,  false, ,                  ANONYMOUS",
        "true,  true,  127.0.0.1, false, ,                  401",
        "true,  true,  127.0.0.1, false, Basic YTpi,        a",
        "true,  true,  127.0.0.1, false, basic YTpi,        a",
        "true,  true,  127.0.0.1, false, Basic YTpj,        401",
        "true,  true,  127.0.0.1, false, Basic YQ==,        401",
        "true,  true,  127.0.0.1, false, Bearer YTpi,       401",
        "true,  true,  10.0.0.1,  false, Basic YTpi,        403",
        "true,  true,  10.0.0.1,  true,  Basic YTpi,        a",
    })
    void authenticationDependsOnListenerSecurityAndCredentials(
            boolean secured, boolean open, String from, boolean encrypted, String given, String outcome) {
        HttpAuthenticator login = new HttpAuthenticator(
                secured,
                open,
                (user, password, address) -> CompletableFuture.completedFuture(
                        user.equals("a") && password.equals("b")
                                ? Optional.of(Identity.permanent(new Principal("User", user)))
                                : Optional.empty()));
        Map<String, String> headers = given == null ? Map.of() : Map.of("authorization", given);
        CompletableFuture<Identity> who =
                login.authenticate(Requests.of("GET", "/v1/topics", headers, from, encrypted));
        if (outcome.matches("[0-9]+")) {
            assertThatThrownBy(who::join)
                    .isInstanceOf(CompletionException.class)
                    .cause()
                    .isInstanceOfSatisfying(
                            HttpError.class,
                            rejection -> assertThat(rejection.status().code()).isEqualTo(Integer.parseInt(outcome)));
        } else {
            assertThat(who.join().principal().name()).isEqualTo(outcome);
        }
    }
}
