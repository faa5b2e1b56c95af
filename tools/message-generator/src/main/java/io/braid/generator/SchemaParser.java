package io.braid.generator;

import io.braid.generator.Declaration.Constant;
import io.braid.generator.Declaration.Creator;
import io.braid.generator.Declaration.Field;
import io.braid.generator.Declaration.Kind;
import io.braid.generator.Declaration.Method;
import io.braid.generator.Declaration.Modifier;
import io.braid.generator.Declaration.Tagged;
import io.braid.generator.Declaration.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Parses one schema, which has one statement per line. The Java compiler checks the Java expressions later. */
final class SchemaParser {
    private static final String BODY = " \\{}?";
    private static final String INITIAL = "(?: = (?<initial>.+?))?";
    private static final String NAME = "(?<name>[A-Z][\\w.]*)";
    private static final String MESSAGE =
            "(?<abstract>abstract )?message " + NAME + "(?:\\((?<key>[\\w.]+)\\))?(?: extends (?<base>\\w+))?" + BODY;
    private static final String RECORD = "(?:(?<external>external )|(?<local>local )|(?<strict>strict ))?record " + NAME
            + "(?: as (?<java>\\S+))?(?: implements (?<interface>\\S+))?" + INITIAL + BODY;
    private static final String UNION = "(?<external>external )?union " + NAME + " \"(?<description>.+)\" \\{";
    private static final String CASE = "case (?<number>\\d+) " + NAME + BODY;
    private static final String METHOD = "method (?<signature>(?<result>\\S+) (?<name>\\w+)\\(.*?\\))" + INITIAL;
    private static final String ENUM =
            "(?<external>external )?enum " + NAME + " as (?<code>int8|varint|string)(?: else (?<else>\\w+))? \\{";
    private static final String CUSTOM = "custom " + NAME + "(?: as (?<java>\\S+))?" + INITIAL + "(?: \\{)?";
    private static final String FIELD =
            "(?<modifiers>(?:(?:tagged|local|shared|hidden) )*)(?<type>[\\w.]+(?:<.+?>)?) (?<name>[a-z]\\w*)" + INITIAL;
    private static final String CREATOR = "(?<style>new|static|copy)(?: (?<name>\\w+))?\\((?<arguments>.*)\\)";
    private static final String API =
            "(?<unordered>unordered )?api (?<catalog>\\w+)\\.(?<constant>\\w+) = (?<key>[\\w.]+)"
                    + "(?: as (?<name>\\w+))?(?:: (?<request>\\S+), (?<response>\\S+))?";
    private static final Pattern COMMENT = Pattern.compile("(?:^| +)//(?: |$)");

    private final String file;
    private final List<String> lines;
    private final Map<String, Pattern> patterns = new HashMap<>();
    private int position;
    private Line line;
    private Matcher match;

    SchemaParser(String file, List<String> lines) {
        this.file = file;
        this.lines = lines;
        this.line = new Line(file, 1, "", List.of());
    }

    Schema parse() {
        if (!advance() || !matches("package ([\\w.]+)")) {
            throw line.error("a schema must start with its package");
        }
        Schema schema = new Schema(
                file, match.group(1), new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        while (advance()) {
            if (matches("import ([\\w.]+)")) {
                schema.imports().add(match.group(1));
            } else if (matches("catalog " + NAME + BODY)) {
                schema.catalogs().add(catalog());
            } else if (matches(API)) {
                schema.apis().add(api());
            } else {
                schema.declarations().add(declaration(schema, Optional.empty()));
            }
        }
        return schema;
    }

    private Catalog catalog() {
        Catalog catalog = new Catalog(line, match.group("name"), new ArrayList<>());
        body(() -> catalog.javaMembers().add(javaMember()));
        return catalog;
    }

    private Catalog.Api api() {
        String name = group("name")
                .orElse(split("constant", "_").stream()
                        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining()));
        return new Catalog.Api(
                line,
                match.group("catalog"),
                match.group("constant"),
                match.group("key"),
                name,
                group("request").orElse(name + "Request"),
                group("response").orElse(name + "Response"),
                group("unordered").isPresent());
    }

    /** Parses each statement of the block that the current line opens, if it opens one. */
    private void body(Runnable statement) {
        Line start = line;
        if (start.text().endsWith("{")) {
            for (advanceWithin(start); !line.text().equals("}"); advanceWithin(start)) {
                statement.run();
            }
        }
    }

    private Declaration declaration(Schema schema, Optional<Declaration> outer) {
        Declaration type = header(schema, outer);
        body(() -> {
            switch (type.kind) {
                case MESSAGE -> messageMember(type);
                case RECORD -> recordMember(type);
                case UNION -> unionMember(type);
                case ENUM -> constant(type);
                case CUSTOM -> customCode(type);
            }
        });
        return type;
    }

    private Declaration header(Schema schema, Optional<Declaration> outer) {
        Function<Kind, Declaration> create = kind -> new Declaration(schema, outer, line, kind, match.group("name"));
        Declaration type;
        if (matches(MESSAGE)) {
            type = create.apply(Kind.MESSAGE);
            type.isAbstract = group("abstract").isPresent();
            type.apiKey = group("key");
            type.base = group("base").orElse(type.base);
        } else if (matches(RECORD)) {
            type = create.apply(Kind.RECORD);
            type.external = group("external").isPresent();
            type.initial = group("initial");
            type.javaType = group("java").orElse(type.name);
            type.implemented = group("interface");
            type.local = group("local").isPresent();
            type.strict = group("strict").isPresent();
        } else if (matches(UNION)) {
            type = create.apply(Kind.UNION);
            type.external = group("external").isPresent();
            type.description = match.group("description");
        } else if (outer.isPresent() && matches(CASE)) {
            type = create.apply(Kind.RECORD);
            type.external = outer.get().external;
            type.implemented = Optional.of(outer.get().name);
            type.caseNumber = OptionalInt.of(Integer.parseInt(match.group("number")));
        } else if (matches(ENUM)) {
            type = create.apply(Kind.ENUM);
            type.external = group("external").isPresent();
            type.codeType = match.group("code");
            type.fallback = group("else");
        } else if (matches(CUSTOM)) {
            type = create.apply(Kind.CUSTOM);
            type.external = true;
            type.javaType = group("java").orElse(type.name);
            type.initial = group("initial");
        } else {
            throw expected("a message, record, union, enum or custom type");
        }
        return type;
    }

    private void messageMember(Declaration message) {
        if (matches("require (.+)")) {
            message.requirements.add(match.group(1));
        } else if (message.isAbstract && matches("stop if (.+)")) {
            message.stopCondition = Optional.of(match.group(1));
        } else if (matches("tagged (\\w+)\\.(\\w+)")) {
            addTagged(message, new Tagged(line, match.group(1), Optional.of(match.group(2))));
        } else {
            member(message);
        }
    }

    private void unionMember(Declaration union) {
        if (matches(CASE)) {
            union.nested.add(declaration(union.schema, Optional.of(union)));
        } else if (matches(METHOD)) {
            union.methods.put(
                    match.group("name"),
                    new Method(
                            line,
                            match.group("signature"),
                            match.group("result").equals("void"),
                            group("initial")));
        } else {
            member(union);
        }
    }

    private void recordMember(Declaration type) {
        if (type.caseNumber.isPresent() && matches("version (\\d+)(?: if (?<condition>.+))? \\{")) {
            version(type);
        } else if (type.caseNumber.isPresent() && matches("(\\w+): (.+)")) {
            implementation(type, match.group(1), match.group(2));
        } else if (type.caseNumber.isEmpty() && matches("flexible")) {
            type.flexible = true;
        } else if (!type.external && matches("require (.+)")) {
            type.requirements.add(match.group(1));
        } else {
            member(type);
        }
    }

    private void version(Declaration type) {
        if (Integer.parseInt(match.group(1)) != type.versions.size()) {
            throw expected("version " + type.versions.size());
        }
        Version version = new Version(group("condition"), new ArrayList<>());
        type.versions.add(version);
        body(() -> version.fields().add(field(type)));
    }

    private void implementation(Declaration type, String name, String code) {
        Method method = type.outer.orElseThrow().methods.get(name);
        if (method == null) {
            throw line.error("unknown method " + name + "; declare it before the union's cases");
        }
        String text =
                "@Override public %s {\n%s%s;\n}".formatted(method.signature(), method.isVoid() ? "" : "return ", code);
        type.javaMembers.add(new Line(file, line.number(), text, line.comments()));
    }

    private void member(Declaration type) {
        if (!type.external && matches("(@Override )?public .*")) {
            type.javaMembers.add(javaMember());
        } else if (!type.external && matches(CREATOR)) {
            type.creators.add(new Creator(
                    line,
                    keyword(Creator.Style.class, match.group("style")),
                    group("name").orElse(type.name),
                    split("arguments", ", ")));
        } else if (type.outer.isEmpty() && matches("(external|strict|record|enum|custom) .*")) {
            type.nested.add(declaration(type.schema, Optional.of(type)));
        } else {
            Field field = field(type);
            type.fields.add(field);
            if (field.is(Modifier.TAGGED)) {
                addTagged(type, new Tagged(line, field.name(), Optional.empty()));
            }
        }
    }

    private Field field(Declaration owner) {
        if (!matches(FIELD)) {
            throw expected("a field, such as \"varint count\"");
        }
        Set<Modifier> modifiers = split("modifiers", " ").stream()
                .map(word -> keyword(Modifier.class, word))
                .collect(Collectors.toCollection(HashSet::new));
        if (owner.local) {
            modifiers.add(Modifier.LOCAL);
        }
        return new Field(line, modifiers, match.group("type"), match.group("name"), group("initial"));
    }

    private void addTagged(Declaration type, Tagged tagged) {
        if (type.kind != Kind.MESSAGE || type.isAbstract) {
            throw line.error("only a concrete message can have tagged fields");
        }
        type.tagged.add(tagged);
    }

    private void constant(Declaration type) {
        if (matches("(\\w+) = (\\S+)")) {
            type.constants.add(new Constant(line, match.group(1), match.group(2)));
        } else if (type.codeType.equals("string") && matches("\\w+")) {
            type.constants.add(new Constant(line, line.text(), "\"" + line.text() + "\""));
        } else {
            throw expected("a constant with its code, such as \"ADD = 0\"");
        }
    }

    private void customCode(Declaration type) {
        if (matches("write (.+)")) {
            type.write = match.group(1);
        } else if (matches("read (.+)")) {
            type.read = match.group(1);
        } else {
            throw expected("write or read, and a Java expression");
        }
    }

    /** Reads a constant or a method, up to the line that completes it. */
    private Line javaMember() {
        Line first = line;
        StringBuilder text = new StringBuilder(first.text());
        int depth = JavaSource.nesting(first.text());
        while (depth > 0 || !matches(".*[;}]")) {
            advanceWithin(first);
            text.append('\n').append(line.text());
            depth += JavaSource.nesting(line.text());
        }
        return new Line(file, first.number(), text.toString(), first.comments());
    }

    private void advanceWithin(Line start) {
        if (!advance()) {
            throw start.error("the closing brace is missing");
        }
    }

    /** Moves to the next statement, and returns false at the end of the file. */
    private boolean advance() {
        List<String> comments = new ArrayList<>();
        while (position < lines.size()) {
            String[] parts = COMMENT.split(lines.get(position++).strip(), 2);
            if (parts.length == 2) {
                comments.add(parts[1]);
            }
            if (!parts[0].isEmpty()) {
                line = new Line(file, position, parts[0], comments);
                return true;
            }
        }
        return false;
    }

    private boolean matches(String regex) {
        match = patterns.computeIfAbsent(regex, Pattern::compile).matcher(line.text());
        return match.matches();
    }

    private Optional<String> group(String name) {
        return Optional.ofNullable(match.group(name));
    }

    private List<String> split(String group, String separator) {
        return Stream.of(match.group(group).split(separator, -1))
                .filter(part -> !part.isEmpty())
                .toList();
    }

    private static <E extends Enum<E>> E keyword(Class<E> type, String word) {
        return Enum.valueOf(type, word.toUpperCase(Locale.ROOT));
    }

    private IllegalArgumentException expected(String statement) {
        return line.error("expected " + statement + ", but found: " + line.text());
    }
}
