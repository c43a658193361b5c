package dev.waterwheel.launcher.patch;

import java.util.List;
import java.util.Map;
import org.apache.flink.shaded.asm9.org.objectweb.asm.Opcodes;
import org.apache.flink.shaded.asm9.org.objectweb.asm.Type;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.ClassNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.FieldInsnNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.FieldNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.InsnList;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.MethodInsnNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.MethodNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.TypeInsnNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.VarInsnNode;

/**
 * What a correction adds to a method. A value is written as in Java, such as {@code $2.startLsn().value}. It begins with
 * {@code this}, {@code result} or the number of an argument, and goes on with fields and with methods that take nothing.
 */
public final class Code {
    /** Null: the method is one of {@code this}. */
    private final String hooks;

    /** Null: the code is only its value. */
    private final String hook;

    private final List<String> values;

    /** A value that a method has. */
    static final class Local {
        final Type type;
        final int slot;

        Local(Type type, int slot) {
            this.type = type;
            this.slot = slot;
        }

        VarInsnNode access(int opcode) {
            return new VarInsnNode(type.getOpcode(opcode), slot);
        }
    }

    private Code(String hooks, String hook, List<String> values) {
        this.hooks = hooks;
        this.hook = hook;
        this.values = values;
    }

    /** Calls a static method of ours with some values. */
    public static Code call(Class<?> hooks, String hook, String... values) {
        return new Code(Type.getInternalName(hooks), hook, List.of(values));
    }

    public static Code evaluate(String value) {
        return new Code(null, null, List.of(value));
    }

    /** Calls a method of {@code this} that takes only objects. */
    public static Code invoke(String method, String... values) {
        return new Code(null, method, List.of(values));
    }

    /** Returns the type of what the instructions leave on the stack. */
    Type compile(Patch patch, Map<String, Local> locals, InsnList out) {
        if (hooks == null && hook != null) {
            Type self = compileValue(patch, locals, "this", out);
            return compileInvocation(patch, patch.read(self.getInternalName()), locals, out);
        }
        Type type = Type.VOID_TYPE;
        for (String value : values) {
            type = compileValue(patch, locals, value, out);
        }
        if (hooks == null) {
            return type;
        }
        MethodNode method = patch.read(hooks).methods.stream()
                .filter(candidate -> candidate.name.equals(hook) && (candidate.access & Opcodes.ACC_STATIC) != 0)
                .findFirst()
                .orElseThrow();
        out.add(new MethodInsnNode(Opcodes.INVOKESTATIC, hooks, hook, method.desc));
        return Type.getReturnType(method.desc);
    }

    private Type compileInvocation(Patch patch, ClassNode owner, Map<String, Local> locals, InsnList out) {
        for (MethodNode method : owner.methods) {
            Type[] arguments = Type.getArgumentTypes(method.desc);
            if (method.name.equals(hook) && arguments.length == values.size()) {
                for (int i = 0; i < arguments.length; i++) {
                    compileValue(patch, locals, values.get(i), out);
                    out.add(new TypeInsnNode(Opcodes.CHECKCAST, arguments[i].getInternalName()));
                }
                out.add(new MethodInsnNode(Opcodes.INVOKEVIRTUAL, owner.name, hook, method.desc));
                return Type.getReturnType(method.desc);
            }
        }
        if (owner.superName.startsWith("java/")) {
            throw new Unfit(owner.name + " has no " + hook);
        }
        return compileInvocation(patch, patch.read(owner.superName), locals, out);
    }

    private static Type compileValue(Patch patch, Map<String, Local> locals, String value, InsnList out) {
        String[] steps = value.split("\\.");
        Local first = locals.get(steps[0]);
        if (first == null) {
            throw new Unfit("The method has no " + steps[0]);
        }
        out.add(first.access(Opcodes.ILOAD));
        Type type = first.type;
        for (int i = 1; i < steps.length; i++) {
            type = compileStep(patch, patch.read(type.getInternalName()), steps[i], out);
        }
        return type;
    }

    private static Type compileStep(Patch patch, ClassNode owner, String step, InsnList out) {
        for (FieldNode field : owner.fields) {
            if (field.name.equals(step)) {
                out.add(new FieldInsnNode(Opcodes.GETFIELD, owner.name, step, field.desc));
                return Type.getType(field.desc);
            }
        }
        for (MethodNode method : owner.methods) {
            if ((method.name + method.desc).startsWith(step) && step.endsWith("()")) {
                int opcode =
                        (owner.access & Opcodes.ACC_INTERFACE) == 0 ? Opcodes.INVOKEVIRTUAL : Opcodes.INVOKEINTERFACE;
                out.add(new MethodInsnNode(opcode, owner.name, method.name, method.desc));
                return Type.getReturnType(method.desc);
            }
        }
        if (owner.superName.startsWith("java/")) {
            throw new Unfit(owner.name + " has no " + step);
        }
        return compileStep(patch, patch.read(owner.superName), step, out);
    }
}
