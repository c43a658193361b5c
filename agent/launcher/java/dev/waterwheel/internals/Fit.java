package dev.waterwheel.internals;

import java.io.IOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Which of our links are broken on the Flink of this process: the declared members, and all that our classes were compiled against. */
public final class Fit {
    private static final String SQL_RUNNER = "dev/waterwheel/sql/Sql.class";
    private static final int MOST_NAMED = 3;

    /** What depends on no program is resolved once, when its feature is first asked for. */
    private static final Map<Feature, Set<String>> BROKEN_IN_PROCESS = new EnumMap<>(Feature.class);

    private static List<String> launcherClasses;

    /** Null: this JobManager is Flink's own, which has no feature that needs the RPC system. */
    private static ClassLoader rpcClasses;

    private final Map<Feature, Set<String>> broken = new EnumMap<>(Feature.class);

    private Fit() {}

    /** Takes any object of the RPC system, before a feature is asked for that needs it. */
    public static synchronized void noteRpc(Object service) {
        rpcClasses = service.getClass().getClassLoader();
    }

    /** Whether Flink itself has all that a feature needs. A connector may still lack something. */
    public static boolean has(Feature feature) {
        return brokenInProcess(feature, processLinker()).isEmpty();
    }

    /** Throws {@link Misfit} unless it {@link #has} a feature. */
    public static void require(Feature feature) {
        Set<String> links = brokenInProcess(feature, processLinker());
        if (!links.isEmpty()) {
            throw new Misfit(firstOf(links));
        }
    }

    /** For a program with some jars, among which may be connectors and the SQL runner. */
    public static Fit of(List<URL> classPath) throws IOException {
        Fit fit = new Fit();
        Linker ofProcess = processLinker();
        for (Feature feature : Feature.values()) {
            fit.broken.put(feature, new TreeSet<>(brokenInProcess(feature, ofProcess)));
        }
        try (Archives jars = new Archives(classPath)) {
            fit.resolve(members(), Owners.Origin.LIBRARY, new Linker(processLoaders(), jars));
            List<String> runner = jars.classesBeside(SQL_RUNNER);
            if (runner.isEmpty()) {
                fit.broken.remove(Feature.SQL);
            } else {
                fit.resolveRunner(runner, jars);
            }
        }
        fit.broken.values().removeIf(Set::isEmpty);
        return fit;
    }

    /** Throws {@link Misfit} if the program's start needs a broken link. */
    public void requireStart() {
        broken.forEach((feature, links) -> {
            if (feature.isNeededToStart()) {
                throw new Misfit(firstOf(links));
            }
        });
    }

    /** The ids of the features with a broken link. */
    public List<String> featuresOff() {
        return broken.keySet().stream().map(feature -> feature.id).collect(Collectors.toList());
    }

    /** A line for each of them. */
    public List<String> report() {
        List<String> lines = new ArrayList<>();
        broken.forEach((feature, links) -> {
            // The agent takes a report with the words "not known" for no proof that the state is kept.
            String effect = feature == Feature.STATE_CHECK ? " is off, so its answers are not known: " : " is off: ";
            lines.add("the feature " + feature.id + effect + new Misfit(firstOf(links)).getMessage());
        });
        return lines;
    }

    /** Has all links. */
    @Override
    public String toString() {
        return broken.toString();
    }

    /** All but those of the planner. */
    static List<Member> members() {
        return Member.declaredIn(
                FlinkMembers.class,
                GraphMembers.class,
                ConnectorMembers.class,
                KafkaMembers.class,
                LauncherMembers.class);
    }

    private void resolve(List<Member> members, Owners.Origin origin, Linker linker) {
        for (Member member : members) {
            if (member.owners.origin == origin) {
                broken.get(member.feature).addAll(linker.brokenLinksTo(member));
            }
        }
    }

    private void resolveRunner(List<String> classes, Archives jars) {
        List<ClassLoader> loaders = processLoaders();
        List<Member> ofPlanner = Member.declaredIn(PlannerMembers.class);
        resolve(ofPlanner, Owners.Origin.LIBRARY, new Linker(loaders, jars));
        if (!broken.get(Feature.SQL).isEmpty()) {
            return; // the way to the planner may be among them
        }
        loaders.add(plannerClasses());
        Linker linker = new Linker(loaders, jars);
        resolve(ofPlanner, Owners.Origin.TABLE, linker);
        for (String name : classes) {
            broken.get(Feature.needing(name)).addAll(linker.brokenLinksOf(name));
        }
    }

    /** An image may have the planner itself in the place of its loader. */
    private static ClassLoader plannerClasses() {
        ClassLoader flink = Fit.class.getClassLoader();
        if (!PlannerMembers.PLANNER_MODULE.hasOwnerIn(flink)) {
            return flink;
        }
        Object module = PlannerMembers.PLANNER_MODULE.call(PlannerMembers.PLANNER_MODULE.ownerIn(flink));
        return PlannerMembers.PLANNER_CLASSES.get(module);
    }

    private static synchronized Set<String> brokenInProcess(Feature feature, Linker linker) {
        if (BROKEN_IN_PROCESS.containsKey(feature)) {
            return BROKEN_IN_PROCESS.get(feature);
        }
        Set<String> links = new TreeSet<>();
        for (Member member : members()) {
            if (member.feature == feature && isInProcess(member.owners.origin)) {
                links.addAll(linker.brokenLinksTo(member));
            }
        }
        if (launcherClasses == null) {
            launcherClasses = Archives.classesBeside(Fit.class);
        }
        for (String name : launcherClasses) {
            if (Feature.needing(name) == feature) {
                links.addAll(linker.brokenLinksOf(name));
            }
        }
        BROKEN_IN_PROCESS.put(feature, links);
        return links;
    }

    private static boolean isInProcess(Owners.Origin origin) {
        return origin == Owners.Origin.FLINK || origin == Owners.Origin.RPC && rpcClasses != null;
    }

    private static Linker processLinker() {
        return new Linker(processLoaders(), new Archives(List.of()));
    }

    private static synchronized List<ClassLoader> processLoaders() {
        List<ClassLoader> loaders = new ArrayList<>(List.of(Fit.class.getClassLoader()));
        if (rpcClasses != null) {
            loaders.add(rpcClasses);
        }
        return loaders;
    }

    private static String firstOf(Set<String> links) {
        String named = links.stream().limit(MOST_NAMED).collect(Collectors.joining(", "));
        return links.size() > MOST_NAMED ? named + " and " + (links.size() - MOST_NAMED) + " more" : named;
    }
}
