import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.ServiceLoader;
import org.apache.flink.table.factories.CatalogFactory;
import org.apache.flink.table.factories.Factory;

/** Reads lines of JARS|NAMES, and fails unless the jars have a factory or a class for each name. */
public class Load {
    public static void main(String[] args) throws Exception {
        for (Scanner lines = new Scanner(System.in); lines.hasNextLine(); ) {
            String[] line = lines.nextLine().split("\\|");
            System.out.println("loading " + line[1]);
            List<URL> jars = new ArrayList<>();
            for (String jar : line[0].split(":")) {
                jars.add(Path.of(jar).toUri().toURL());
            }
            try (URLClassLoader loader = new URLClassLoader(jars.toArray(new URL[0]))) {
                Thread.currentThread().setContextClassLoader(loader);
                load(loader, line[1].split(" "));
            }
        }
    }

    private static void load(ClassLoader loader, String[] names) throws Exception {
        List<String> factories = new ArrayList<>();
        for (Factory factory : ServiceLoader.load(Factory.class, loader)) {
            if (factory.getClass().getClassLoader() == loader) {
                factories.add(factory.factoryIdentifier());
                if (!(factory instanceof CatalogFactory)) {
                    factory.optionalOptions();
                }
            }
        }
        for (String name : names) {
            if (!factories.contains(name)) {
                Class.forName(name, true, loader).getMethods();
            }
        }
    }
}
