package dev.waterwheel.launcher.submit;

import dev.waterwheel.internals.Feature;
import dev.waterwheel.internals.Fit;
import dev.waterwheel.launcher.SeekRefused;
import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.cluster.JobIds;
import dev.waterwheel.launcher.cluster.Outline;
import dev.waterwheel.launcher.connectors.Claims;
import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.FailingRecords;
import dev.waterwheel.launcher.connectors.JobInput;
import dev.waterwheel.launcher.connectors.Seek;
import dev.waterwheel.launcher.connectors.SourceWatch;
import dev.waterwheel.launcher.connectors.Uncorrected;
import dev.waterwheel.launcher.fence.FenceSetup;
import dev.waterwheel.launcher.fence.NextJob;
import dev.waterwheel.launcher.guard.KeyGroups;
import dev.waterwheel.launcher.rest.RestSetup;
import dev.waterwheel.launcher.state.OptionsFile;
import dev.waterwheel.launcher.state.StateOptions;
import dev.waterwheel.launcher.stop.CompareOptions;
import dev.waterwheel.launcher.stop.FormatGuard;
import dev.waterwheel.launcher.warmup.FirstCheckpoints;
import dev.waterwheel.launcher.warmup.Preparation;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;

/**
 * The steps that each job passes on its way to Flink, in their order: in its own Flink or a shared one, as SQL, a jar or Python. A
 * check passes the same steps. There a step writes nothing, and says what it would do or refuse.
 */
public enum Step {
    /** Refuses a new version without state if a source can lose changes. A job with state runs on, and SOURCES reports that. */
    CORRECTIONS(Step::refuseUncorrected),
    /** Holds a new version back until the agent has granted what its sources use alone. */
    CLAIMS(Step::awaitClaims, Step::findClaims),
    /** Decides which operator takes which state. */
    GUARD(job -> job.guard.start(job.graph, job.config, job.classes), Step::checkState),
    KEY_GROUPS(job -> KeyGroups.choose(job.graph, job.config, job.classes), Step::checkKeyGroups),
    /** Gives each source its past, does the seek that is open, and saves what comes of both. */
    SEEK(Step::startSeek, Step::checkSeek),
    /** Refuses a snapshot whose format the job cannot read, and records the job's own. */
    FORMAT(Step::admitFormat, job -> CompareOptions.noteChecked(job.checkpoints, job.stateOptions())),
    /** Decides whether checkpoints may rest. The fence reports the answer. */
    REST(job -> RestSetup.attach(job.graph, job.config), job -> {}),
    /** Judges the sinks, and gives the job its fence and its state backend. */
    FENCE(job -> FenceSetup.attach(job.graph, job.config, job.checkpoints, job.classes), Step::checkFence),
    WARM_UP(Step::planFirstCheckpoints, job -> Preparation.noteChecked(job.graph)),
    OUTLINE(job -> Outline.attach(job.graph)),
    /** Has the sources leave out what was skipped, and keeps those that were moved back from jumping to the end. */
    PAST(Step::attachPast, job -> {}),
    /** Watches whether the sources have their positions. A check has no position yet. */
    SOURCES(job -> SourceWatch.expect(job.input, job.config, job.checkpoints, job.classes), job -> {}),
    /** Names the record at which a job fails. */
    RECORDS(job -> Connectors.SOURCES.forEach(source -> source.watchRecords(job.graph, job.config, job.classes))),
    COMMITS(Step::watchCommits);

    /** These concern the state that the agent named, or need its answer. A later job of the program has neither. */
    private static final Set<Step> OF_THE_RUNS_JOB = EnumSet.of(CORRECTIONS, CLAIMS, GUARD, SEEK, FORMAT);

    private interface Action {
        void run(Passage job) throws IOException;
    }

    private final Action atStart;
    private final Action inCheck;

    /** For a step that changes only the graph. */
    Step(Action always) {
        this(always, always);
    }

    Step(Action atStart, Action inCheck) {
        this.atStart = atStart;
        this.inCheck = inCheck;
    }

    /** The names of the steps that this JobManager can do, which is what the agent is told of its abilities. */
    public static List<String> namePossible() {
        return Stream.of(values())
                .filter(Step::isPossible)
                .map(step -> step.name().toLowerCase(Locale.ROOT))
                .collect(Collectors.toList());
    }

    static void passAll(Passage job) throws IOException {
        boolean isLater = JobIds.isLater(job.graph.getJobConfiguration());
        for (Step step : values()) {
            if (step.isPossible() && !(isLater && OF_THE_RUNS_JOB.contains(step))) {
                (job.isChecked ? step.inCheck : step.atStart).run(job);
            }
        }
    }

    /** A job of the old DataSet API has no graph for the steps. It may run without them, but a seek would do nothing. */
    static void passNone(Configuration config) throws SeekRefused {
        if (new Seek(config).isAsked()) {
            throw new SeekRefused("a program of the DataSet API has no source that can be moved");
        }
    }

    private boolean isPossible() {
        if (this == SOURCES) {
            return Cluster.unfenced == null;
        }
        return this != COMMITS || Fit.has(Feature.COMMIT_CHECK);
    }

    private static void refuseUncorrected(Passage job) throws Uncorrected {
        boolean hasState = job.snapshot != null
                || SavepointRestoreSettings.fromConfiguration(job.config).restoreSavepoint();
        if (Claims.mustDiffer(job.config) && !hasState) {
            Uncorrected.refuseAny(job.graph);
        }
    }

    private static void findClaims(Passage job) throws IOException {
        if (!Claims.areAsked(job.config) && !Claims.mustDiffer(job.config)) {
            return;
        }
        Claims found = Claims.of(job.graph);
        found.identifyServers(job.classes);
        if (Claims.mustDiffer(job.config)) {
            found.checkDiffer();
        }
        job.claims = found.all.isEmpty() || !Claims.areAsked(job.config) ? null : found;
    }

    private static void awaitClaims(Passage job) throws IOException {
        findClaims(job);
        if (job.claims != null) {
            job.submitter.awaitGrant(new ClaimsOpen(job.claims));
        }
    }

    private static void checkState(Passage job) throws IOException {
        if (job.snapshot != null && job.guard.applies()) {
            job.answerWith(job.guard.check(job.snapshot, job.graph, job.classes));
        }
    }

    /** For a jar or Python, the guard has compared them under the ids that the state is going to have. */
    private static void checkKeyGroups(Passage job) {
        if (job.snapshot != null && !job.guard.applies()) {
            job.graph.setJobName(KeyGroups.withMismatch(job.graph, job.snapshot, job.classes));
        }
    }

    private static void startSeek(Passage job) throws IOException {
        Seek seek = new Seek(job.config);
        String snapshot = SavepointRestoreSettings.fromConfiguration(job.config).getRestorePath();
        job.input = new JobInput(job.graph, snapshot, job.classes);
        job.input.findStates(Map.of());
        job.input.inherit(seek.newest, job.guard.savedIds);
        seek.start(job.input, job.config);
        job.input.save(job.checkpoints);
    }

    private static void checkSeek(Passage job) throws IOException {
        Seek seek = new Seek(job.config);
        if (seek.isAsked()) {
            JobInput input = new JobInput(job.graph, job.snapshot, job.classes);
            input.findStates(job.guard.savedIds);
            input.inherit(seek.newest, Map.of());
            Map<String, Object> answer =
                    seek.failing > 0 ? FailingRecords.find(input, seek.failing, job.classes) : seek.check(input);
            if (seek.isShown) {
                job.answerWith(answer);
            }
        }
    }

    /** A later job of the program has no past, and skips only what the agent names. */
    private static void attachPast(Passage job) throws IOException {
        if (job.input == null) {
            job.input = new JobInput(job.graph, null, job.classes);
            job.input.inherit("", Map.of());
            new Seek(job.config).skip(job.input);
        }
        job.input.attach(job.config);
    }

    private static void admitFormat(Passage job) throws IOException {
        StateOptions options = job.stateOptions();
        FormatGuard.admit(options, job.config, job.classes);
        OptionsFile.writeSoon(job.checkpoints, options);
    }

    private static void checkFence(Passage job) {
        FenceSetup.noteChecked(job.graph, job.checkpoints);
        NextJob.noteChecked(job.graph, job.config, job.checkpoints, job.guard.savedIds);
    }

    private static void planFirstCheckpoints(Passage job) {
        job.checkpointsEarly = FirstCheckpoints.areWanted(job.graph, job.config);
    }

    private static void watchCommits(Passage job) {
        Connectors.SINKS.forEach(sink -> sink.guardCommits(job.graph, job.config, job.checkpoints, job.classes));
    }
}
