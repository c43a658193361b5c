package dev.waterwheel.internals;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.Callable;

/** Runs fresh copies of our classes on a Flink in which one member has another name. */
public final class Renaming extends ClassLoader {
    private final String prefix;
    private final String member;

    /** Changes the classes whose names begin with a prefix below org.apache.flink. */
    public Renaming(String prefix, String member) {
        super(Renaming.class.getClassLoader());
        this.prefix = "org.apache.flink." + prefix;
        this.member = member;
    }

    public String run(Class<? extends Callable<String>> task) throws Exception {
        return (String) ((Callable<?>) Classes.instantiate(task.getName(), this)).call();
    }

    @Override
    public InputStream getResourceAsStream(String file) {
        return file.replace('/', '.').startsWith(prefix)
                ? new ByteArrayInputStream(read(file))
                : super.getResourceAsStream(file);
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        Class<?> known = super.loadClass(name, resolve);
        boolean isCopied = name.startsWith(prefix) || name.startsWith("dev.waterwheel.");
        if (!isCopied || known.getClassLoader() == this) {
            return known;
        }
        byte[] code = read(name.replace('.', '/') + ".class");
        return defineClass(name, code, 0, code.length, known.getProtectionDomain());
    }

    /** The new name is as long as the old one, so the class file stays valid. */
    private byte[] read(String file) {
        try (InputStream in = super.getResourceAsStream(file)) {
            String code = new String(in.readAllBytes(), ISO_8859_1);
            return (file.startsWith("dev/") ? code : code.replace(member, "_" + member.substring(1)))
                    .getBytes(ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
