package dev.waterwheel.internals;

import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.flink.runtime.rpc.RpcSystem;

/**
 * Resolves all links of the launcher for some programs. Each argument is the class path of one. It prints the broken links, and
 * the declared classes that no program has: a wrong name would otherwise pass for a connector that is left out.
 */
public class Links {
    public static void main(String[] args) throws Exception {
        RpcSystem rpc = RpcSystem.load();
        Fit.noteRpc(Fields.find(rpc, part -> part != rpc && part instanceof RpcSystem).get(0));
        List<String> unseen = Fit.members().stream()
                .filter(member -> member.owners.origin == Owners.Origin.LIBRARY)
                .flatMap(member -> member.owners.names.stream())
                .filter(name -> !name.contains(".shaded.")) // the plain name stands for it
                .distinct()
                .collect(Collectors.toList());
        for (String program : args) {
            List<URL> classPath = new ArrayList<>();
            for (String jar : program.split(":")) {
                classPath.add(Path.of(jar).toUri().toURL());
            }
            Fit fit = Fit.of(classPath);
            if (!fit.featuresOff().isEmpty()) {
                System.out.println("broken: " + fit);
            }
            try (Archives jars = new Archives(classPath)) {
                unseen.removeIf(new Linker(List.of(Links.class.getClassLoader()), jars)::has);
            }
        }
        unseen.forEach(name -> System.out.println("unseen: " + name));
        rpc.close();
    }
}
