package io.braid.generator;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** A message, record, union, enum or custom type. Only the parser modifies it. */
final class Declaration {
    enum Kind {
        MESSAGE,
        RECORD,
        UNION,
        ENUM,
        CUSTOM
    }

    enum Modifier {
        /** The field is sent in tagged field 0, which older releases skip. */
        TAGGED,
        /** The field is not sent with the others, and is decoded as its default. */
        LOCAL,
        /** Constructors do not copy the collection. */
        SHARED,
        /** The field has no generated accessor. */
        HIDDEN
    }

    record Field(Line line, Set<Modifier> modifiers, String type, String name, Optional<String> initial) {
        boolean is(Modifier modifier) {
            return modifiers.contains(modifier);
        }

        boolean isAlwaysSent() {
            return !is(Modifier.TAGGED) && !is(Modifier.LOCAL);
        }
    }

    /** A part of tagged field 0: a field, or one component of every record in a list. */
    record Tagged(Line line, String field, Optional<String> component) {}

    /** An enum constant, whose code is a Java literal. */
    record Constant(Line line, String name, String code) {}

    /**
     * A constructor, static factory or copy method.
     *
     * @param arguments each is a field's name, "name = value", or "*"
     */
    record Creator(Line line, Style style, String name, List<String> arguments) {
        enum Style {
            NEW,
            STATIC,
            COPY
        }
    }

    /** One encoding of a union's case. A value is written in the first version whose condition it meets. */
    record Version(Optional<String> condition, List<Field> fields) {}

    /** A method of a union, which each case implements with one line. */
    record Method(Line line, String signature, boolean isVoid, Optional<String> fallback) {}

    final Schema schema;
    final Optional<Declaration> outer;
    final Line line;
    final Kind kind;
    final String name;
    final List<Field> fields = new ArrayList<>();
    final List<Tagged> tagged = new ArrayList<>();
    final List<Constant> constants = new ArrayList<>();
    final List<Creator> creators = new ArrayList<>();
    final List<Declaration> nested = new ArrayList<>();
    final List<Line> javaMembers = new ArrayList<>();
    final List<String> requirements = new ArrayList<>();
    final List<Version> versions = new ArrayList<>();
    final Map<String, Method> methods = new LinkedHashMap<>();

    /** The type number, if this record is a case of a union. */
    OptionalInt caseNumber = OptionalInt.empty();

    /** The name of a union's values in errors. */
    String description = "";

    /** Whether the Java type is hand-written, so that only its codec is generated. */
    boolean external;

    /** Whether the record is never encoded, so that its fields can have any Java type. */
    boolean local;

    /** Whether the record rejects null, and compares its byte arrays by content. */
    boolean strict;

    /** Whether the record's encoding ends with a list of tagged fields, which is written empty and skipped. */
    boolean flexible;

    boolean isAbstract;
    Optional<String> apiKey = Optional.empty();
    String base = "VendorMessage";
    Optional<String> implemented = Optional.empty();
    Optional<String> stopCondition = Optional.empty();
    Optional<String> initial = Optional.empty();
    String codeType = "";
    Optional<String> fallback = Optional.empty();
    String javaType;
    String write = "value.write(out)";
    String read;

    Declaration(Schema schema, Optional<Declaration> outer, Line line, Kind kind, String name) {
        this.schema = schema;
        this.outer = outer;
        this.line = line;
        this.kind = kind;
        this.name = name;
        this.javaType = name;
        this.read = name + ".read(in)";
    }

    String qualifiedName() {
        return outer.map(type -> type.name + ".").orElse("") + name;
    }

    /** Returns the name by which other classes refer to the Java type. */
    String javaName() {
        return external ? javaType : qualifiedName();
    }

    /** Returns the suffix of the type's methods in {@link Schema#codecsClass}. */
    String codecName() {
        return qualifiedName().replace(".", "");
    }

    List<Declaration> cases() {
        return nested.stream().filter(type -> type.caseNumber.isPresent()).toList();
    }

    /** Returns the declared versions, followed by the record's own fields unless they already cover every value. */
    List<Version> allVersions() {
        List<Version> all = new ArrayList<>(versions);
        if (all.stream().allMatch(version -> version.condition().isPresent())) {
            all.add(new Version(Optional.empty(), fields));
        }
        return all;
    }

    /** Returns the statements that throw an exception if a requirement is not met. */
    List<String> checks(String exception) {
        List<String> statements = new ArrayList<>();
        for (String condition : requirements) {
            String problem = name + " requires " + condition.replace("\"", "'");
            statements.addAll(
                    List.of("if (!(" + condition + ")) {", "throw new " + exception + "(\"" + problem + "\");", "}"));
        }
        return statements;
    }
}
