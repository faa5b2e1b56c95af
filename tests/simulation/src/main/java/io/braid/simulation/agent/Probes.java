package io.braid.simulation.agent;

import io.braid.simulation.kernel.SimProcess;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.objectweb.asm.Type;

/**
 * Wraps production methods for one run. Oracles use probes to observe a node, and planted bugs to change its decisions, so
 * the production code needs no switch for either. A name that no longer exists fails the run.
 */
public final class Probes {
    private static final List<Site> SITES = new CopyOnWriteArrayList<>();
    private static final Map<String, List<String>> PATHS = new HashMap<>();
    private static final ClassValue<Map<String, Field>> FIELDS = new ClassValue<>() {
        @Override
        protected Map<String, Field> computeValue(Class<?> type) {
            return new HashMap<>();
        }
    };

    private static boolean proceeding;

    private record Site(String owner, Method method, List<Probe> probes) {}

    /** Runs in place of a method, and returns its result, or null for a void method. */
    @FunctionalInterface
    public interface Probe {
        Object run(Call call) throws Throwable;
    }

    /** One call of a wrapped method. */
    public static final class Call {
        private final Site site;
        private final Object self;
        private final Object[] arguments;
        private int next;

        private Call(Site site, Object self, Object[] arguments) {
            this.site = site;
            this.self = self;
            this.arguments = arguments;
        }

        /** Returns the receiver, or null for a static method. */
        public Object self() {
            return self;
        }

        /** Returns the arguments, which a probe may change before it proceeds. */
        public Object[] arguments() {
            return arguments;
        }

        /** Returns the first argument of a type. */
        public <T> T argument(Class<T> type) {
            for (Object argument : arguments) {
                if (type.isInstance(argument)) {
                    return type.cast(argument);
                }
            }
            throw new LinkageError(site.method + " has no argument of " + type);
        }

        /** Reads the receiver's private state; see {@link Probes#read}. */
        public <T> T field(String path, Class<T> type) {
            return read(self, path, type);
        }

        /** Like {@link #proceed}, with another value for one argument. */
        public Object proceedWith(int index, Object argument) throws Throwable {
            arguments[index] = argument;
            return proceed();
        }

        /** Runs the remaining probes and the method. */
        public Object proceed() throws Throwable {
            if (next < site.probes.size()) {
                return site.probes.get(next++).run(this);
            }
            proceeding = true;
            try {
                return site.method.invoke(self, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            } finally {
                proceeding = false;
            }
        }
    }

    private Probes() {}

    /**
     * Wraps all overloads of a method that no subclass overrides. Call it before the nodes start.
     *
     * @param target the class and the method, such as {@code io.braid.log.SharedLog.close}
     */
    public static void around(String target, Probe probe) {
        int dot = target.lastIndexOf('.');
        try {
            Class<?> type = Class.forName(target.substring(0, dot), false, Probes.class.getClassLoader());
            String owner = Type.getInternalName(type);
            List<Method> methods = Arrays.stream(type.getDeclaredMethods())
                    .filter(method -> !method.isBridge() && method.getName().equals(target.substring(dot + 1)))
                    .toList();
            if (methods.isEmpty()) {
                throw new NoSuchMethodException(target);
            }
            int known = SITES.size();
            for (Method method : methods) {
                int id = idOf(owner, method.getName(), Type.getMethodDescriptor(method));
                if (id < 0) {
                    id = SITES.size();
                    method.setAccessible(true);
                    SITES.add(new Site(owner, method, new ArrayList<>()));
                }
                SITES.get(id).probes.add(probe);
            }
            if (SITES.size() > known) {
                Agent.rewriteAgain(type);
            }
        } catch (ReflectiveOperationException | UnmodifiableClassException e) {
            throw new LinkageError("cannot probe " + target, e);
        }
    }

    /** Calls an observer whenever a method returns normally in a live process. */
    public static void after(String target, Consumer<Call> observer) {
        around(target, call -> {
            Object result = call.proceed();
            if (SimProcess.isCallerAlive()) {
                observer.accept(call);
            }
            return result;
        });
    }

    /** Makes a method return a constant without running. */
    public static void skip(String target, Object result) {
        around(target, call -> result);
    }

    /** Reads private state along a path of field names, such as {@code broker.shards}. Returns null if any field is null. */
    public static <T> T read(Object from, String path, Class<T> type) {
        Object value = from;
        for (String name : PATHS.computeIfAbsent(path, unused -> List.of(path.split("\\.", -1)))) {
            if (value == null) {
                break;
            }
            try {
                Class<?> owner = value.getClass();
                Map<String, Field> fields = FIELDS.get(owner);
                Field field = fields.get(name);
                if (field == null) {
                    field = field(owner, name);
                    fields.put(name, field);
                }
                value = field.get(value);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("cannot read " + path + " of " + from.getClass(), e);
            }
        }
        return type.cast(value);
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            if (type.getSuperclass() == null) {
                throw e;
            }
            return field(type.getSuperclass(), name);
        }
    }

    /** Calls the private method that has this name and number of parameters. */
    public static Object invoke(Object target, String name, Object... arguments) throws ReflectiveOperationException {
        Method method = Arrays.stream(target.getClass().getDeclaredMethods())
                .filter(each -> each.getName().equals(name) && each.getParameterCount() == arguments.length)
                .findFirst()
                .orElseThrow();
        method.setAccessible(true);
        return method.invoke(target, arguments);
    }

    /** Removes the probes of the previous run. */
    public static void clear() {
        SITES.forEach(site -> site.probes.clear());
    }

    static int idOf(String owner, String name, String descriptor) {
        for (int id = 0; id < SITES.size(); id++) {
            Site site = SITES.get(id);
            if (site.method.getName().equals(name)
                    && site.owner.equals(owner)
                    && Type.getMethodDescriptor(site.method).equals(descriptor)) {
                return id;
            }
        }
        return -1;
    }

    /** Called at the start of a wrapped method. */
    public static boolean intercepts(int id) {
        boolean original = proceeding;
        proceeding = false;
        return !original && !SITES.get(id).probes.isEmpty();
    }

    /** Called in place of a wrapped method. */
    public static Object intercept(int id, Object self, Object[] arguments) throws Throwable {
        return new Call(SITES.get(id), self, arguments).proceed();
    }
}
