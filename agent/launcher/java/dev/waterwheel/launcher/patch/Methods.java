package dev.waterwheel.launcher.patch;

import dev.waterwheel.launcher.patch.Code.Local;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.flink.shaded.asm9.org.objectweb.asm.Opcodes;
import org.apache.flink.shaded.asm9.org.objectweb.asm.Type;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.AbstractInsnNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.FieldInsnNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.FrameNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.InsnList;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.InsnNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.JumpInsnNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.LabelNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.MethodInsnNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.MethodNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.TypeInsnNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.VarInsnNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.analysis.Analyzer;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.analysis.AnalyzerException;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.analysis.BasicVerifier;

/** The methods of one name in a class, and the ways to change them. A change that finds no place does not fit. */
public final class Methods {
    /** No added code needs more room on the stack. */
    private static final int MOST_VALUES = 12;

    private final Patch patch;
    private final String owner;
    private final String name;
    private final List<MethodNode> methods;

    Methods(Patch patch, String owner, String name, List<MethodNode> methods) {
        this.patch = patch;
        this.owner = owner;
        this.name = name;
        this.methods = methods;
    }

    public void atEntry(Code code) {
        change(
                "body",
                Methods::isFirst,
                (method, first) -> method.instructions.insert(compile(method, code, Type.VOID_TYPE)));
    }

    /** The method must have no result. */
    public void returnIf(Code condition) {
        insertBranch(condition, (method, added) -> added.add(new InsnNode(Opcodes.RETURN)));
    }

    public void returnIf(Code condition, Code result) {
        insertBranch(condition, (method, added) -> {
            Type type = Type.getReturnType(method.desc);
            added.add(compile(method, result, type));
            added.add(new InsnNode(type.getOpcode(Opcodes.IRETURN)));
        });
    }

    /** The body follows the steps. */
    public void beginIf(Code condition, Code... steps) {
        insertBranch(
                condition,
                (method, added) -> Stream.of(steps).forEach(step -> added.add(compile(method, step, Type.VOID_TYPE))));
    }

    private void insertBranch(Code condition, BiConsumer<MethodNode, InsnList> branch) {
        change("body", Methods::isFirst, (method, first) -> {
            InsnList added = compile(method, condition, Type.BOOLEAN_TYPE);
            LabelNode body = new LabelNode();
            added.add(new JumpInsnNode(Opcodes.IFEQ, body));
            branch.accept(method, added);
            added.add(body);
            added.add(new FrameNode(Opcodes.F_SAME, 0, null, 0, null));
            added.add(new InsnNode(Opcodes.NOP)); // the body may begin with a frame of its own
            method.instructions.insert(added);
        });
    }

    public void alwaysReturn(boolean value) {
        change(
                "result",
                at -> at.getOpcode() == Opcodes.IRETURN,
                (method, at) -> method.instructions.insertBefore(at, replaceTop(value)));
    }

    /** Code that has a value replaces the method's result. */
    public void atReturn(Code code) {
        change(
                "end",
                at -> at.getOpcode() >= Opcodes.IRETURN && at.getOpcode() <= Opcodes.RETURN,
                (method, at) -> method.instructions.insertBefore(
                        at, compileAfter(method, code, Type.getReturnType(method.desc))));
    }

    /** Code that has a value replaces the call's result. */
    public void afterCall(String called, Code code) {
        change(
                called,
                at -> isCall(at, called),
                (method, at) -> method.instructions.insert(at, compileAfter(method, code, resultOf(at))));
    }

    /** The hook takes the call's object and arguments before its own values. */
    public void replaceCall(String called, Code hook) {
        change(called, at -> isCall(at, called), (method, at) -> {
            method.instructions.insert(at, compile(method, hook, resultOf(at)));
            method.instructions.remove(at);
        });
    }

    /** Sets a boolean field of this object after each such call. */
    public void setAfterCall(String called, String field, Code value) {
        change(called, at -> isCall(at, called), (method, at) -> {
            InsnList added = compile(method, value, Type.BOOLEAN_TYPE);
            added.insert(new VarInsnNode(Opcodes.ALOAD, 0));
            added.add(new FieldInsnNode(Opcodes.PUTFIELD, owner, field, "Z"));
            method.instructions.insert(at, added);
        });
    }

    /** Reads a boolean field as true. */
    public void assume(String field) {
        change(
                field,
                at -> isAccess(at, Opcodes.GETFIELD, field),
                (method, at) -> method.instructions.insert(at, replaceTop(true)));
    }

    /** Leaves a field that holds an object as it is. This also fits a method that never sets it. */
    public void neverSet(String field) {
        for (MethodNode method : methods) {
            for (AbstractInsnNode at : method.instructions.toArray()) {
                if (isAccess(at, Opcodes.PUTFIELD, field)) {
                    method.instructions.set(at, new InsnNode(Opcodes.POP2));
                }
            }
        }
    }

    private void change(
            String place, Predicate<AbstractInsnNode> isPlace, BiConsumer<MethodNode, AbstractInsnNode> change) {
        boolean isFound = false;
        for (MethodNode method : methods) {
            for (AbstractInsnNode at :
                    Stream.of(method.instructions.toArray()).filter(isPlace).toArray(AbstractInsnNode[]::new)) {
                change.accept(method, at);
                isFound = true;
            }
            verify(method);
        }
        if (!isFound) {
            throw new Unfit(owner + "." + name + " has no " + place);
        }
    }

    private void verify(MethodNode method) {
        method.maxStack += MOST_VALUES;
        try {
            new Analyzer<>(new BasicVerifier()).analyze(owner, method);
        } catch (AnalyzerException e) {
            throw new Unfit(owner + "." + name + " has other types: " + e.getMessage());
        }
    }

    private InsnList compile(MethodNode method, Code code, Type wanted) {
        InsnList added = new InsnList();
        convert(code.compile(patch, listLocals(method), added), wanted, added);
        return added;
    }

    /** Compiles code for a place where a result is on the stack. */
    private InsnList compileAfter(MethodNode method, Code code, Type type) {
        if (type.equals(Type.VOID_TYPE)) {
            return compile(method, code, type);
        }
        Local result = new Local(type, method.maxLocals);
        method.maxLocals += type.getSize();
        Map<String, Local> locals = listLocals(method);
        locals.put("result", result);
        InsnList added = new InsnList();
        added.add(result.access(Opcodes.ISTORE));
        Type value = code.compile(patch, locals, added);
        if (value.equals(Type.VOID_TYPE)) {
            added.add(result.access(Opcodes.ILOAD));
        } else {
            convert(value, type, added);
        }
        return added;
    }

    private void convert(Type value, Type wanted, InsnList out) {
        if (value.getSort() != wanted.getSort()) {
            throw new Unfit(owner + "." + name + " needs " + wanted + ", not " + value);
        }
        if (!value.equals(wanted)) {
            out.add(new TypeInsnNode(Opcodes.CHECKCAST, wanted.getInternalName()));
        }
    }

    private Map<String, Local> listLocals(MethodNode method) {
        Map<String, Local> locals = new HashMap<>(Map.of("this", new Local(Type.getObjectType(owner), 0)));
        int slot = 1;
        for (Type argument : Type.getArgumentTypes(method.desc)) {
            locals.put("$" + locals.size(), new Local(argument, slot));
            slot += argument.getSize();
        }
        return locals;
    }

    private static InsnList replaceTop(boolean value) {
        InsnList added = new InsnList();
        added.add(new InsnNode(Opcodes.POP));
        added.add(new InsnNode(value ? Opcodes.ICONST_1 : Opcodes.ICONST_0));
        return added;
    }

    private static boolean isFirst(AbstractInsnNode at) {
        return at.getPrevious() == null;
    }

    private static boolean isCall(AbstractInsnNode at, String called) {
        return at instanceof MethodInsnNode && ((MethodInsnNode) at).name.equals(called);
    }

    private static boolean isAccess(AbstractInsnNode at, int opcode, String field) {
        return at.getOpcode() == opcode && ((FieldInsnNode) at).name.equals(field);
    }

    private static Type resultOf(AbstractInsnNode call) {
        return Type.getReturnType(((MethodInsnNode) call).desc);
    }
}
