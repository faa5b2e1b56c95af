package io.braid.simulation.agent;

import io.braid.simulation.hooks.Hooks;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Connects a JDK method to {@link Hooks}. All of {@code java.util.concurrent} waits through these few methods. */
final class JdkRewriter extends MethodVisitor {
    static final String HOOKS = Type.getInternalName(Hooks.class);
    private static final String LOCKS = "java/util/concurrent/locks/LockSupport.";

    private final String method;
    private final String descriptor;

    JdkRewriter(MethodVisitor next, String method, String descriptor) {
        super(Opcodes.ASM9, next);
        this.method = method;
        this.descriptor = descriptor;
    }

    @Override
    public void visitCode() {
        super.visitCode();
        switch (method) {
            case LOCKS + "park" -> returnIfHandled("()Z");
            case LOCKS + "parkNanos", LOCKS + "parkUntil" -> {
                mv.visitVarInsn(Opcodes.LLOAD, Type.getArgumentCount(descriptor) - 1);
                returnIfHandled("(J)Z");
            }
            case LOCKS + "unpark", "java/lang/Thread.start", "java/lang/Thread.interrupt" -> {
                mv.visitVarInsn(Opcodes.ALOAD, 0);
                returnIfHandled("(Ljava/lang/Thread;)Z");
            }
            case "java/security/SecureRandom.nextBytes" -> {
                mv.visitVarInsn(Opcodes.ALOAD, 1);
                returnIfHandled("([B)Z");
            }
            case "java/lang/Thread.run", "java/lang/Thread.exit" -> callHook("()V");
            default -> {}
        }
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode == Opcodes.LRETURN && method.equals("java/util/concurrent/ThreadLocalRandom.nextSeed")) {
            callHook("(J)J");
        } else if (opcode == Opcodes.ARETURN
                && method.equals("java/util/concurrent/CompletableFuture.defaultExecutor")) {
            callHook("(Ljava/util/concurrent/Executor;)Ljava/util/concurrent/Executor;");
        }
        super.visitInsn(opcode);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String type, boolean isInterface) {
        if (name.equals("hashCode") && method.equals("java/lang/invoke/MethodType.hashCode")) {
            mv.visitMethodInsn(Opcodes.INVOKESTATIC, HOOKS, "hashOf", "(Ljava/lang/Class;)I", false);
            return;
        }
        // Java 25 retries here after any error, which would keep a killed thread waiting for a lock.
        if (name.equals("park") && method.endsWith("Synchronizer.reacquire")) {
            mv.visitInsn(Opcodes.LCONST_1);
            mv.visitMethodInsn(Opcodes.INVOKESTATIC, HOOKS, "parkNanos", "(J)Z", false);
            mv.visitInsn(Opcodes.POP);
        }
        boolean clock =
                owner.equals("java/lang/System") && (name.equals("nanoTime") || name.equals("currentTimeMillis"));
        super.visitMethodInsn(opcode, clock ? HOOKS : owner, name, type, isInterface);
    }

    /** Fixes the iteration order of {@code Set.of} and {@code Map.of}, which each JVM draws at random. */
    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String type) {
        if (owner.equals("java/util/ImmutableCollections") && (name.equals("SALT32L") || name.equals("REVERSE"))) {
            mv.visitInsn(type.equals("J") ? Opcodes.LCONST_0 : Opcodes.ICONST_0);
        } else {
            super.visitFieldInsn(opcode, owner, name, type);
        }
    }

    @Override
    public void visitMaxs(int stack, int locals) {
        super.visitMaxs(stack + 2, locals);
    }

    private void returnIfHandled(String type) {
        Label original = new Label();
        callHook(type);
        mv.visitJumpInsn(Opcodes.IFEQ, original);
        mv.visitInsn(Opcodes.RETURN);
        continueAt(mv, original);
    }

    /** Marks the start of a method's own code. */
    static void continueAt(MethodVisitor code, Label original) {
        code.visitLabel(original);
        code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        code.visitInsn(Opcodes.NOP); // The first instruction may have its own frame.
    }

    private void callHook(String type) {
        mv.visitMethodInsn(Opcodes.INVOKESTATIC, HOOKS, method.substring(method.indexOf('.') + 1), type, false);
    }
}
