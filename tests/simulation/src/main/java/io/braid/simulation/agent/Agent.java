package io.braid.simulation.agent;

import io.braid.simulation.hooks.Hooks;
import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;
import java.util.Arrays;
import java.util.List;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Rewrites the classes of a simulation JVM as they load. Such a JVM can run Braid's code only in simulated threads. */
public final class Agent implements ClassFileTransformer {
    private static final String[] APPLICATION = {
        "io/braid/", "org/apache/kafka/", "io/netty/", "io/micrometer/", "org/apache/ratis/metrics/"
    };
    private static final String[] EXEMPT = {
        "io/braid/simulation/agent/", "io/braid/simulation/hooks/", "io/braid/simulation/kernel/"
    };
    private static final String[] JDK = {
        "java/util/concurrent/", "java/util/ImmutableCollections$", "java/security/SecureRandom"
    };
    private static Instrumentation instrumentation;

    private Agent() {}

    public static void premain(String unusedOptions, Instrumentation given)
            throws UnmodifiableClassException, IOException {
        instrumentation = given;
        // The JVM does not transform the classes that a transformer loads, so load them first.
        Hooks.hashOf(Agent.class);
        for (String name : List.of("java/lang/Thread", "io/netty/util/concurrent/GlobalEventExecutor")) {
            rewrite(name, new ClassReader(name));
        }
        given.addTransformer(new Agent(), true);
        given.retransformClasses(Arrays.stream(given.getAllLoadedClasses())
                .filter(loaded -> given.isModifiableClass(loaded) && isJdk(Type.getInternalName(loaded)))
                .toArray(Class<?>[]::new));
    }

    static void rewriteAgain(Class<?> loaded) throws UnmodifiableClassException {
        if (instrumentation != null) { // Without the agent, a probe only checks that its method exists.
            instrumentation.retransformClasses(loaded);
        }
    }

    @Override
    public byte[] transform(ClassLoader loader, String name, Class<?> loaded, ProtectionDomain domain, byte[] code) {
        if (name == null || !(isJdk(name) || (startsWithAny(name, APPLICATION) && !startsWithAny(name, EXEMPT)))) {
            return null;
        }
        try {
            return rewrite(name, new ClassReader(code));
        } catch (RuntimeException | LinkageError e) {
            // The JVM would ignore the exception and load the original class.
            System.err.println("the simulation cannot rewrite " + name + ": " + e);
            Runtime.getRuntime().halt(1);
            throw e;
        }
    }

    private static byte[] rewrite(String owner, ClassReader reader) {
        ClassWriter writer = new ClassWriter(reader, 0);
        boolean jdk = isJdk(owner);
        boolean thread = reader.getSuperName().endsWith("Thread");
        reader.accept(
                new ClassVisitor(Opcodes.ASM9, writer) {
                    @Override
                    public MethodVisitor visitMethod(
                            int access, String name, String descriptor, String signature, String[] exceptions) {
                        if (jdk) {
                            return new JdkRewriter(
                                    super.visitMethod(access, name, descriptor, signature, exceptions),
                                    owner + "." + name,
                                    descriptor);
                        }
                        if (name.equals("finalize")) {
                            return null; // The finalizer thread would run at the same time as a simulated thread.
                        }
                        MethodVisitor next = super.visitMethod(
                                access & ~Opcodes.ACC_SYNCHRONIZED, name, descriptor, signature, exceptions);
                        return new ApplicationRewriter(next, owner, thread, access, name, descriptor);
                    }
                },
                0);
        return writer.toByteArray();
    }

    private static boolean isJdk(String name) {
        return name.equals("java/lang/Thread")
                || name.equals("java/lang/invoke/MethodType")
                || startsWithAny(name, JDK);
    }

    private static boolean startsWithAny(String name, String[] prefixes) {
        for (String prefix : prefixes) {
            if (name.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }
}
