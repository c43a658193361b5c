package dev.waterwheel.launcher.files;

import static dev.waterwheel.internals.FlinkMembers.JOB_MASTER_OF_LISTENER;
import static dev.waterwheel.internals.FlinkMembers.PLACING_SCHEDULER;
import static dev.waterwheel.internals.FlinkMembers.SLOT_ALLOCATOR;
import static dev.waterwheel.internals.FlinkMembers.TASKS_OF_SLOT;

import dev.waterwheel.launcher.cluster.Proxies;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.flink.runtime.jobmaster.SlotInfo;
import org.apache.flink.runtime.leaderretrieval.LeaderRetrievalService;
import org.apache.flink.runtime.scheduler.adaptive.JobSchedulingPlan;
import org.apache.flink.runtime.scheduler.adaptive.JobSchedulingPlan.SlotAssignment;
import org.apache.flink.runtime.scheduler.adaptive.allocator.SlotAllocator;
import org.apache.flink.runtime.scheduler.strategy.ExecutionVertexID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has Flink start each task at its {@link Homes home}, once after a fetch. Anywhere else, a task only takes longer to start. */
public final class Placement {
    private static final Logger LOG = LoggerFactory.getLogger(Placement.class);
    private static final AtomicReference<Homes> NEXT = new AtomicReference<>();

    private Placement() {}

    static void expect(Homes homes) {
        NEXT.set(homes);
    }

    /** A JobMaster looks for the ResourceManager before it has any slot. Its listener leads to its scheduler. */
    public static LeaderRetrievalService around(LeaderRetrievalService ofResourceManager) {
        return Proxies.wrap(LeaderRetrievalService.class, ofResourceManager, (method, args, flink) -> {
            if (method.getName().equals("start") && JobCheckpoints.anyJob()) {
                wrapAllocatorBehind(args[0]);
            }
            return flink.call();
        });
    }

    /** Other components listen too, and a batch job has another scheduler. */
    private static void wrapAllocatorBehind(Object listener) {
        if (!JOB_MASTER_OF_LISTENER.isExpectedIn(listener)) {
            return;
        }
        Object scheduler = PLACING_SCHEDULER.get(JOB_MASTER_OF_LISTENER.get(listener));
        Object allocator = SLOT_ALLOCATOR.ofAny(scheduler);
        if (allocator instanceof SlotAllocator) {
            SLOT_ALLOCATOR.set(scheduler, around((SlotAllocator) allocator));
        }
    }

    private static SlotAllocator around(SlotAllocator allocator) {
        return Proxies.wrap(SlotAllocator.class, allocator, (method, args, flink) -> {
            Object result = flink.call();
            Homes homes = NEXT.get();
            if (homes == null || !method.getName().equals("determineParallelismAndCalculateAssignment")) {
                return result;
            }
            try {
                return ((Optional<?>) result)
                        .map(plan -> atHome((JobSchedulingPlan) plan, (Collection<?>) args[1], homes));
            } catch (RuntimeException | LinkageError e) {
                LOG.warn("Tasks may start where their state was not fetched", e);
                return result;
            }
        });
    }

    private static JobSchedulingPlan atHome(JobSchedulingPlan plan, Collection<?> slots, Homes homes) {
        if (plan.getSlotAssignments().size() != homes.slots()) {
            return plan; // a restart at another parallelism
        }
        Map<String, Deque<SlotInfo>> free = new LinkedHashMap<>();
        for (Object any : slots) {
            SlotInfo slot = (SlotInfo) any;
            String taskManager = slot.getTaskManagerLocation().getResourceID().getResourceIdString();
            free.computeIfAbsent(taskManager, id -> new ArrayDeque<>()).add(slot);
        }
        List<SlotAssignment> placed = new ArrayList<>();
        List<Object> elsewhere = new ArrayList<>();
        for (SlotAssignment assignment : plan.getSlotAssignments()) {
            SlotInfo slot = free.getOrDefault(homeOf(assignment.getTarget(), homes), new ArrayDeque<>())
                    .poll();
            if (slot == null) {
                elsewhere.add(assignment.getTarget());
            } else {
                placed.add(new SlotAssignment(slot, assignment.getTarget()));
            }
        }
        if (placed.isEmpty()) {
            return plan;
        }
        LOG.info("{} of {} slots have their state already", placed.size(), homes.slots());
        Deque<SlotInfo> left = new ArrayDeque<>();
        free.values().forEach(left::addAll);
        elsewhere.forEach(tasks -> placed.add(new SlotAssignment(left.remove(), tasks)));
        NEXT.compareAndSet(homes, null);
        return new JobSchedulingPlan(plan.getVertexParallelism(), placed);
    }

    private static String homeOf(Object tasksOfSlot, Homes homes) {
        ExecutionVertexID task = (ExecutionVertexID)
                ((Collection<?>) TASKS_OF_SLOT.get(tasksOfSlot)).iterator().next();
        return homes.of(task.getJobVertexId().toHexString(), task.getSubtaskIndex());
    }
}
