import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Predicate;

/**
 * {@code Mutate JAR ENTRY METHOD CHANGES} changes one method in place. Changes are separated by ";
 * ".
 *
 * <pre>
 * return VALUE                  the method does nothing else
 * skip CALL N VALUE             the Nth call of this name gives VALUE, and does not happen
 * swap CALL N OTHER             it goes to another method of the same type
 * branch N always|never|negate  changes the Nth conditional jump
 * </pre>
 *
 * <p>A value is void, true, false, a number, empty for an Optional, or a constant of an enum.
 */
record Mutate(MethodNode method) implements Opcodes {
    public static void main(String[] arguments) throws IOException {
        try (var jar = FileSystems.newFileSystem(Path.of(arguments[0]))) {
            Path entry = jar.getPath(arguments[1]);
            var type = new ClassNode();
            new ClassReader(Files.readAllBytes(entry)).accept(type, 0);
            String name = arguments[2];
            var named =
                    type.methods.stream()
                            .filter(it -> name.equals(it.name) || name.equals(it.name + it.desc))
                            .toList();
            if (named.size() != 1) {
                throw new IllegalArgumentException(named.size() + " methods are named " + name);
            }
            for (String change : arguments[3].split("; ")) {
                new Mutate(named.get(0)).apply(change.split(" "));
            }
            // No change adds a jump's target, so the stack map frames stay valid.
            var writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
            type.accept(writer);
            Files.write(entry, writer.toByteArray());
        }
    }

    private void apply(String[] words) {
        switch (words[0]) {
            case "return" -> replaceBody(words[1]);
            case "skip" -> skip(call(words[1], words[2]), words[3]);
            case "swap" -> call(words[1], words[2]).name = words[3];
            case "branch" ->
                    bend(
                            find(JumpInsnNode.class, words[1], it -> it.getOpcode() != GOTO),
                            words[2]);
            default -> throw new IllegalArgumentException("unknown change " + words[0]);
        }
    }

    private void replaceBody(String value) {
        Type result = Type.getReturnType(method.desc);
        method.instructions = new InsnList();
        method.instructions.add(constant(result, value));
        method.instructions.add(new InsnNode(result.getOpcode(IRETURN)));
        method.tryCatchBlocks.clear();
        method.localVariables = null;
    }

    private void skip(MethodInsnNode call, String value) {
        var pops = new InsnList();
        pops.add(new InsnNode(call.getOpcode() == INVOKESTATIC ? NOP : POP));
        for (Type parameter : Type.getArgumentTypes(call.desc)) {
            pops.insert(new InsnNode(parameter.getSize() == 2 ? POP2 : POP));
        }
        method.instructions.insertBefore(call, pops);
        method.instructions.set(call, constant(Type.getReturnType(call.desc), value));
    }

    private void bend(JumpInsnNode jump, String how) {
        int opcode = jump.getOpcode();
        if (how.equals("negate")) {
            // Opposite jumps have neighbouring opcodes.
            jump.setOpcode(opcode >= IFNULL ? opcode ^ 1 : IFEQ + ((opcode - IFEQ) ^ 1));
            return;
        }
        int condition =
                switch (how) {
                    case "always" -> ICONST_1;
                    case "never" -> ICONST_0;
                    default -> throw new IllegalArgumentException("unknown branch " + how);
                };
        boolean compares = IF_ICMPEQ <= opcode && opcode <= IF_ACMPNE;
        method.instructions.insertBefore(jump, new InsnNode(compares ? POP2 : POP));
        method.instructions.insertBefore(jump, new InsnNode(condition));
        jump.setOpcode(IFNE);
    }

    private static AbstractInsnNode constant(Type type, String value) {
        return switch (type.getSort()) {
            case Type.VOID -> new InsnNode(NOP);
            case Type.BOOLEAN -> new InsnNode(value.equals("true") ? ICONST_1 : ICONST_0);
            case Type.INT -> new LdcInsnNode(Integer.valueOf(value));
            case Type.LONG -> new LdcInsnNode(Long.valueOf(value));
            default ->
                    value.equals("empty")
                            ? new MethodInsnNode(
                                    INVOKESTATIC, type.getInternalName(), value, "()" + type)
                            : new FieldInsnNode(
                                    GETSTATIC, type.getInternalName(), value, type.getDescriptor());
        };
    }

    private MethodInsnNode call(String name, String number) {
        return find(MethodInsnNode.class, number, it -> it.name.equals(name));
    }

    private <T> T find(Class<T> kind, String number, Predicate<T> fits) {
        var all =
                Arrays.stream(method.instructions.toArray())
                        .filter(kind::isInstance)
                        .map(kind::cast);
        return all.filter(fits).skip(Integer.parseInt(number) - 1).findFirst().orElseThrow();
    }
}
