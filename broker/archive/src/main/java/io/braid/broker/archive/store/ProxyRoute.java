package io.braid.broker.archive.store;

import io.braid.broker.config.value.ProxyUrl;
import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A proxy and the hosts that bypass it. The SDK selects variables by the proxy's scheme instead of the endpoint's, and
 * does not support domains or networks in {@code NO_PROXY}. Immutable.
 *
 * <p>Without {@code proxy}, Braid uses the first of {@code -Dhttps.proxyHost}, {@code -Dhttp.proxyHost},
 * {@code HTTPS_PROXY} and {@code HTTP_PROXY}; an {@code http:} endpoint ignores the two for HTTPS. Lowercase variables
 * take precedence. Hosts in {@code NO_PROXY} or {@code -Dhttp.nonProxyHosts} bypass that proxy, as in
 * {@code NO_PROXY=localhost,.example.com,s3-*:9000,10.0.0.0/8}.
 */
record ProxyRoute(ProxyUrl proxy, List<String> exclusions) {
    /**
     * Selects the proxy from the setting, the JVM's properties or the environment. TLS falls back to the proxy for HTTP.
     *
     * @throws IllegalArgumentException if the selected URL is invalid
     */
    static Optional<ProxyRoute> select(
            String setting, boolean tls, Properties properties, Map<String, String> environment) {
        if (setting.equals(ProxyUrl.NONE)) {
            return Optional.empty();
        }
        if (!setting.isEmpty()) {
            return Optional.of(new ProxyRoute(ProxyUrl.parse(setting).orElseThrow(), List.of()));
        }
        String hosts = properties.getProperty("http.nonProxyHosts", "") + "," + variable(environment, "NO_PROXY");
        List<String> exclusions = Stream.of(hosts.toLowerCase(Locale.ROOT).split("[,|\\s]+"))
                .filter(entry -> !entry.isEmpty())
                .toList();
        List<String> schemes = tls ? List.of("https", "http") : List.of("http");
        return fromProperties(schemes, properties)
                .or(() -> fromEnvironment(schemes, environment))
                .map(proxy -> new ProxyRoute(proxy, exclusions));
    }

    private static Optional<ProxyUrl> fromProperties(List<String> schemes, Properties properties) {
        for (String scheme : schemes) {
            String host = properties.getProperty(scheme + ".proxyHost", "");
            if (!host.isEmpty()) {
                String port = properties.getProperty(scheme + ".proxyPort", scheme.equals("https") ? "443" : "80");
                ProxyUrl url = ProxyUrl.parse(host + ":" + port)
                        .orElseThrow(() -> new IllegalArgumentException(
                                scheme + ".proxyHost or " + scheme + ".proxyPort is invalid"));
                return Optional.of(new ProxyUrl(
                        url.address(),
                        properties.getProperty(scheme + ".proxyUser", ""),
                        properties.getProperty(scheme + ".proxyPassword", "")));
            }
        }
        return Optional.empty();
    }

    private static Optional<ProxyUrl> fromEnvironment(List<String> schemes, Map<String, String> environment) {
        return schemes.stream()
                .map(scheme -> scheme.toUpperCase(Locale.ROOT) + "_PROXY")
                .filter(name -> !variable(environment, name).isEmpty())
                .findFirst()
                .map(name -> ProxyUrl.parse(variable(environment, name))
                        .orElseThrow(() -> new IllegalArgumentException(name + " is invalid; use " + ProxyUrl.FORMAT)));
    }

    private static String variable(Map<String, String> environment, String name) {
        String lowerCase = environment.getOrDefault(name.toLowerCase(Locale.ROOT), "");
        return (lowerCase.isBlank() ? environment.getOrDefault(name, "") : lowerCase).strip();
    }

    /** Returns whether requests to the host use the proxy. Does not resolve names. */
    boolean appliesTo(String host, int port) {
        String name = host.toLowerCase(Locale.ROOT);
        return exclusions.stream()
                .noneMatch(entry -> matchesName(entry, name)
                        || matchesName(entry, name + ":" + port)
                        || matchesNetwork(entry, name));
    }

    private static boolean matchesName(String entry, String host) {
        if (entry.contains("*")) {
            return host.matches(Pattern.quote(entry).replace("*", "\\E.*\\Q"));
        }
        return ("." + host).endsWith(entry.startsWith(".") ? entry : "." + entry);
    }

    private static boolean matchesNetwork(String entry, String host) {
        String[] parts = entry.split("/(?=\\d{1,3}$)", 2);
        byte[] network = NetUtil.createByteArrayFromIpAddressString(parts[0]);
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        if (network == null || address == null || network.length != address.length) {
            return false;
        }
        int hostBits = parts.length == 1 ? 0 : network.length * Byte.SIZE - Integer.parseInt(parts[1]);
        return new BigInteger(1, network).xor(new BigInteger(1, address)).bitLength() <= hostBits;
    }
}
