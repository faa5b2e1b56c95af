package io.braid.generator;

import io.braid.generator.Declaration.Field;
import io.braid.generator.Declaration.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Resolves the type names in a module's schemas. A nested declaration takes precedence within its outer one. Immutable. */
final class Types {
    private static final Pattern LIST = Pattern.compile("list<(.+)>");
    private static final Pattern OPTIONAL = Pattern.compile("optional<(.+)>");
    private static final Pattern MAP = Pattern.compile("map<(\\w+), (.+)>");

    private final Map<String, Declaration> declarations = new HashMap<>();
    private final Map<Field, Declaration> owners = new HashMap<>();

    Types(List<Schema> schemas) {
        schemas.forEach(schema -> schema.declarations().forEach(this::add));
    }

    private void add(Declaration type) {
        Declaration other = declarations.putIfAbsent(type.qualifiedName(), type);
        if (other != null) {
            throw type.line.error(type.name + " is already declared in " + other.schema.file());
        }
        type.fields.forEach(field -> owners.put(field, type));
        type.versions.forEach(version -> version.fields().forEach(field -> owners.put(field, type)));
        type.nested.forEach(this::add);
    }

    WireType of(Field field) {
        return resolve(field.type(), field);
    }

    /** Returns the field's default value. */
    String initial(Field field) {
        return field.initial().orElseGet(of(field).initial());
    }

    /** Returns the value that a constructor stores for the parameter with the field's name. */
    String stored(Field field) {
        return field.is(Declaration.Modifier.SHARED)
                ? field.name()
                : of(field).copier().apply(field.name());
    }

    String parameters(List<Field> fields) {
        return JavaSource.join(fields, field -> of(field).java() + " " + field.name());
    }

    /** Returns a message's base class, unless it is hand-written. */
    Optional<Declaration> base(Declaration message) {
        return Optional.ofNullable(declarations.get(message.base));
    }

    /** Returns the inherited fields, followed by the type's own. */
    List<Field> allFields(Declaration type) {
        return Stream.concat(base(type).stream(), Stream.of(type))
                .flatMap(one -> one.fields.stream())
                .toList();
    }

    Field field(Declaration type, String name, Line user) {
        return allFields(type).stream()
                .filter(field -> field.name().equals(name))
                .findFirst()
                .orElseThrow(() -> user.error(type.name + " has no field " + name));
    }

    /** Returns the element type of a list of records. */
    Declaration element(Field field, Line user) {
        Matcher list = LIST.matcher(field.type());
        if (!list.matches()) {
            throw user.error(field.name() + " is not a list of records");
        }
        return declaration(list.group(1), field);
    }

    private WireType resolve(String name, Field user) {
        Matcher list = LIST.matcher(name);
        if (list.matches()) {
            return WireType.container("List", "List.of()", "List.copyOf(%s)", resolve(list.group(1), user));
        }
        Matcher optional = OPTIONAL.matcher(name);
        if (optional.matches()) {
            return WireType.container("Optional", "Optional.empty()", "%s", resolve(optional.group(1), user));
        }
        Matcher map = MAP.matcher(name);
        if (map.matches()) {
            return WireType.container(
                    "Map",
                    "Map.of()",
                    "Collections.unmodifiableMap(new TreeMap<>(%s))",
                    resolve(map.group(1), user),
                    resolve(map.group(2), user));
        }
        if (WireType.BUILT_IN.containsKey(name)) {
            return WireType.BUILT_IN.get(name);
        }
        return user.is(Declaration.Modifier.LOCAL) && find(name, user) == null
                ? WireType.unsent(name, user.line())
                : declared(name, user);
    }

    private WireType declared(String name, Field user) {
        Declaration type = declaration(name, user);
        String home = type.schema.javaPackage();
        String codecs =
                (home.equals(owners.get(user).schema.javaPackage()) ? "" : home + ".") + type.schema.codecsClass();
        return new WireType(
                type.javaName(),
                () -> type.initial.orElseGet(() -> implicitDefault(type, user)),
                (out, value) -> "%s.write%s(%s, %s)".formatted(codecs, type.codecName(), out, value),
                in -> "%s.read%s(%s)".formatted(codecs, type.codecName(), in),
                value -> value);
    }

    private String implicitDefault(Declaration type, Field user) {
        return switch (type.kind) {
            case RECORD -> "new " + type.javaName() + "(" + JavaSource.join(type.fields, this::initial) + ")";
            case ENUM -> type.javaName() + "." + type.constants.get(0).name();
            case CUSTOM, MESSAGE, UNION ->
                throw user.line().error(type.name + " has no default value; add \"= VALUE\"");
        };
    }

    /** Returns null if no schema declares the type. */
    private Declaration find(String name, Field user) {
        Declaration owner = owners.get(user);
        return declarations.getOrDefault(owner.outer.orElse(owner).name + "." + name, declarations.get(name));
    }

    private Declaration declaration(String name, Field user) {
        Declaration type = find(name, user);
        if (type == null || type.kind == Kind.MESSAGE) {
            throw user.line().error("unknown type " + name + "; declare it as a record, enum or custom type");
        }
        return type;
    }
}
