package io.braid.simulation.agent;

import io.braid.simulation.kernel.Calls;
import io.braid.simulation.kernel.ProcessStatics;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;

/** Connects a method of Braid, Netty or kafka-clients to {@link Calls}, {@link ProcessStatics} and {@link Probes}. */
final class ApplicationRewriter extends MethodVisitor {
    private static final String CALLS = Type.getInternalName(Calls.class);
    private static final String STATICS = Type.getInternalName(ProcessStatics.class);
    private static final String PROBES = Type.getInternalName(Probes.class);
    private static final String TAKES_OBJECT = "(Ljava/lang/Object;)V";
    private static final int EXTRA_STACK = 10;
    /** The substitutes by the name of the JDK's method, and then by its class and the substitute's descriptor. */
    private static final Map<String, Map<String, Handle>> SUBSTITUTES = substitutes();

    private final String owner;
    private final int access;
    private final String name;
    private final String descriptor;
    private final boolean threadBody;
    private final boolean initializer;
    /** Whether the kernel must learn when the method starts and ends. */
    private final boolean bracketed;

    private final Label start = new Label();
    private final List<Label> catchBlocks = new ArrayList<>();
    private boolean atCatchBlock;

    ApplicationRewriter(MethodVisitor next, String owner, boolean thread, int access, String name, String descriptor) {
        super(Opcodes.ASM9, next);
        this.owner = owner;
        this.access = access;
        this.name = name;
        this.descriptor = descriptor;
        threadBody = thread && name.equals("run");
        initializer = name.equals("<clinit>");
        bracketed = initializer || (access & Opcodes.ACC_SYNCHRONIZED) != 0;
    }

    private static Map<String, Map<String, Handle>> substitutes() {
        Map<String, Map<String, Handle>> all = new HashMap<>();
        for (Method method : Calls.class.getMethods()) {
            Calls.Replaces replaced = method.getAnnotation(Calls.Replaces.class);
            if (replaced != null) {
                String type = Type.getMethodDescriptor(method);
                all.computeIfAbsent(
                                replaced.name().isEmpty() ? method.getName() : replaced.name(),
                                unused -> new HashMap<>())
                        .put(
                                Type.getInternalName(replaced.value()) + type,
                                new Handle(Opcodes.H_INVOKESTATIC, CALLS, method.getName(), type, false));
            }
        }
        return all;
    }

    private static Handle substitute(boolean isStatic, String target, String method, String type) {
        Map<String, Handle> named = SUBSTITUTES.get(method);
        if (named == null) {
            return null;
        }
        String declaring =
                target.startsWith("org/apache/kafka/") && target.endsWith("Thread") ? "java/lang/Thread" : target;
        return named.get(declaring + (isStatic ? type : "(L" + declaring + ";" + type.substring(1)));
    }

    @Override
    public void visitCode() {
        super.visitCode();
        if (threadBody) {
            mv.visitMethodInsn(Opcodes.INVOKESTATIC, JdkRewriter.HOOKS, "run", "()V", false);
        }
        int probe = Probes.idOf(owner, name, descriptor);
        if (probe >= 0) {
            divertTo(probe);
        }
        if (bracketed) {
            bracket("beginInitializer", "enter");
            mv.visitLabel(start);
        }
    }

    private void divertTo(int probe) {
        GeneratorAdapter code = generator();
        Label original = new Label();
        code.push(probe);
        code.visitMethodInsn(Opcodes.INVOKESTATIC, PROBES, "intercepts", "(I)Z", false);
        code.visitJumpInsn(Opcodes.IFEQ, original);
        code.push(probe);
        if (isStatic()) {
            code.visitInsn(Opcodes.ACONST_NULL);
        } else {
            code.loadThis();
        }
        code.loadArgArray();
        code.visitMethodInsn(
                Opcodes.INVOKESTATIC,
                PROBES,
                "intercept",
                "(ILjava/lang/Object;[Ljava/lang/Object;)Ljava/lang/Object;",
                false);
        code.unbox(code.getReturnType());
        code.returnValue();
        JdkRewriter.continueAt(mv, original);
    }

    @Override
    public void visitTryCatchBlock(Label from, Label to, Label handler, String type) {
        if (type != null) {
            catchBlocks.add(handler);
        }
        super.visitTryCatchBlock(from, to, handler, type);
    }

    @Override
    public void visitLabel(Label label) {
        atCatchBlock = catchBlocks.contains(label);
        super.visitLabel(label);
    }

    @Override
    public void visitFrame(int type, int localCount, Object[] locals, int stackCount, Object[] stack) {
        super.visitFrame(type, localCount, locals, stackCount, stack);
        if (atCatchBlock) {
            call("caught", "()V");
        }
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode == Opcodes.MONITORENTER || opcode == Opcodes.MONITOREXIT) {
            call(opcode == Opcodes.MONITORENTER ? "enter" : "exit", TAKES_OBJECT);
            return;
        }
        if (bracketed && opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN) {
            bracket("endInitializer", "exit");
        }
        super.visitInsn(opcode);
    }

    @Override
    public void visitMethodInsn(int opcode, String target, String method, String type, boolean isInterface) {
        Handle substitute = substitute(opcode == Opcodes.INVOKESTATIC, target, method, type);
        boolean constructor = method.equals("<init>");
        if (substitute != null) {
            call(substitute.getName(), substitute.getDesc());
        } else if (constructor
                && type.equals("()V")
                && (target.equals("java/util/Random") || target.equals("java/util/SplittableRandom"))) {
            call("seed", "()J");
            super.visitMethodInsn(opcode, target, method, "(J)V", false);
        } else {
            if (constructor && target.startsWith("java/lang/ref/") && type.equals(TAKES_OBJECT)) {
                mv.visitInsn(Opcodes.DUP);
                call("keep", TAKES_OBJECT);
            }
            super.visitMethodInsn(opcode, target, method, type, isInterface);
        }
    }

    @Override
    public void visitInvokeDynamicInsn(String method, String type, Handle bootstrap, Object... arguments) {
        if (arguments.length > 1 && arguments[1] instanceof Handle reference) {
            Handle substitute = substitute(
                    reference.getTag() == Opcodes.H_INVOKESTATIC,
                    reference.getOwner(),
                    reference.getName(),
                    reference.getDesc());
            arguments[1] = substitute == null ? reference : substitute;
        }
        super.visitInvokeDynamicInsn(method, type, bootstrap, arguments);
    }

    @Override
    public void visitFieldInsn(int opcode, String target, String field, String type) {
        boolean read = opcode == Opcodes.GETSTATIC;
        if (initializer
                || !(read || opcode == Opcodes.PUTSTATIC)
                || !ProcessStatics.includes(target + "." + field, type)) {
            super.visitFieldInsn(opcode, target, field, type);
            return;
        }
        GeneratorAdapter code = generator();
        if (read) {
            code.visitFieldInsn(opcode, target, field, type);
        }
        code.valueOf(Type.getType(type));
        code.push(target + "." + field);
        code.visitMethodInsn(
                Opcodes.INVOKESTATIC,
                STATICS,
                read ? "get" : "put",
                "(Ljava/lang/Object;Ljava/lang/String;)" + (read ? "Ljava/lang/Object;" : "V"),
                false);
        if (read) {
            code.unbox(Type.getType(type));
        }
    }

    @Override
    public void visitMaxs(int stack, int locals) {
        if (bracketed) {
            Label handler = new Label();
            mv.visitTryCatchBlock(start, handler, handler, null);
            mv.visitLabel(handler);
            mv.visitFrame(
                    Opcodes.F_FULL, isStatic() ? 0 : 1, new Object[] {owner}, 1, new Object[] {"java/lang/Throwable"});
            bracket("endInitializer", "exit");
            mv.visitInsn(Opcodes.ATHROW);
        }
        super.visitMaxs(stack + EXTRA_STACK, locals);
    }

    private void bracket(String ofInitializer, String ofMonitor) {
        if (isStatic()) {
            mv.visitLdcInsn(initializer ? owner : Type.getObjectType(owner));
        } else {
            mv.visitVarInsn(Opcodes.ALOAD, 0);
        }
        call(initializer ? ofInitializer : ofMonitor, TAKES_OBJECT);
    }

    private boolean isStatic() {
        return (access & Opcodes.ACC_STATIC) != 0;
    }

    private GeneratorAdapter generator() {
        return new GeneratorAdapter(mv, access, name, descriptor);
    }

    private void call(String method, String type) {
        mv.visitMethodInsn(Opcodes.INVOKESTATIC, CALLS, method, type, false);
    }
}
