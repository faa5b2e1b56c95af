package io.braid.generator;

import java.util.List;

/** The class that has the keys of related APIs and registers them. Any schema of its module can add an API. */
record Catalog(Line line, String name, List<Line> javaMembers) {
    /** One API. Its request and response are class names, followed by "(key)" if their constructors require the key. */
    record Api(
            Line line,
            String catalog,
            String constant,
            String key,
            String name,
            String request,
            String response,
            boolean unordered) {
        private String registration() {
            return "catalog.%s(%s, \"%s\", %s, %s);"
                    .formatted(
                            unordered ? "vendorInAnyOrder" : "vendor",
                            constant,
                            name,
                            factory(request),
                            factory(response));
        }

        private String factory(String message) {
            return message.endsWith("(key)")
                    ? "() -> new " + message.replace("(key)", "(" + constant + ")")
                    : message + "::new";
        }
    }

    void emit(List<Api> apis, JavaSource out) {
        out.member(line.comments(), "public final class " + name + " {");
        apis.forEach(api ->
                out.member(api.line.comments(), "public static final short " + api.constant + " = " + api.key + ";"));
        out.member(List.of(), "public static final ApiCatalog CATALOG = addTo(ApiCatalog.builder()).build();");
        javaMembers.forEach(out::copy);
        out.member(List.of(), "private " + name + "() {}");
        out.member(List.of(), "public static Api api(short key) {", "return CATALOG.api(key).orElseThrow();", "}");
        out.member(List.of(), "public static ApiCatalog.Builder addTo(ApiCatalog.Builder catalog) {");
        apis.forEach(api -> out.add(api.registration()));
        out.add("return catalog;", "}", "}");
    }
}
