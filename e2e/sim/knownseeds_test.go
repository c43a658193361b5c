package sim_test

import (
	"fmt"
	"slices"
	"testing"
)

// frozenVerbs are the verbs of TestKnownSeeds. A change of these lists changes what its seeds do, so new verbs go into other lists.
var frozenVerbs = [][]verb{jobVerbs, actionVerbs, secretVerbs, uploadVerbs, consentVerbs, undeleteVerbs, rolloutVerbs, clusterVerbs, gitVerbs}

func frozenMix(seed uint64) mix {
	m := newMix(seed)
	m.steps = drawSteps(seed, slices.Concat(frozenVerbs...))
	return m
}

// requestMix also has the verbs that give up state, which are frozen too.
func requestMix(seed uint64) mix {
	m := newMix(seed)
	m.steps = drawSteps(seed, slices.Concat(restartVerbs, manifestVerbs, slices.Concat(frozenVerbs...)))
	return m
}

// seekMix also has the seeks, which are frozen too.
func seekMix(seed uint64) mix {
	m := newMix(seed)
	m.steps = drawSteps(seed, slices.Concat(seekVerbs, restartVerbs, manifestVerbs, slices.Concat(frozenVerbs...)))
	return m
}

func TestKnownSeeds(t *testing.T) {
	t.Parallel()
	weights := ""
	for _, v := range slices.Concat(seekVerbs, restartVerbs, manifestVerbs, slices.Concat(frozenVerbs...)) {
		weights += fmt.Sprint(v.weight)
	}
	if weights != "221442111213221224611213142131221211114121232443211231262111312112113131321311231111" {
		t.Fatalf("frozenVerbs has changed, so these seeds would draw other steps: its weights are %s", weights)
	}
	for _, m := range []mix{
		// The last good version has a used consent in its spec.
		frozenMix(82894), frozenMix(83712), frozenMix(83972), frozenMix(100062), frozenMix(102532), frozenMix(110768),
		frozenMix(130147).withFences(),
		// A refused change meets a return to an earlier version, or a restart from a snapshot.
		frozenMix(100066), frozenMix(101769),
		// Two versions have one program, and only the second needs a secret.
		frozenMix(84395),
		// The user's edit meets a commit, or a failover.
		frozenMix(87078), frozenMix(100585),
		// A stateless version fails, or is the edit of a failover.
		requestMix(1025), requestMix(144335236), requestMix(144335739),
		// An undelete has warned, and the user's correction ends.
		requestMix(1043), requestMix(1484046877), requestMix(144337944),
		// The job cannot start from the choice for its failover.
		requestMix(144337228),
		// A job is deleted again before it has run.
		requestMix(144334127),
		// A run that lacks memory lasts for the time to settle.
		seekMix(1650431913),
		// A restart brings a bad image to a job that has just got more memory.
		seekMix(1650432738),
		// A consent opens a restart anew, and the cluster is lost before that run has saved.
		seekMix(1650433418),
		// A person chooses a timed savepoint that a cluster has taken while it was cut off.
		seekMix(3635878124),
		// A wait for a consent runs out during a failover.
		seekMix(3635877796),
		// A cluster has used a consent, and is destroyed before it can report that.
		seekMix(3635878061),
		// A stateless job comes back from a move with an edit that fails.
		seekMix(3118679891),
		// A bad edit waits for the failover of a job that has not settled since its undelete.
		seekMix(3118679894),
		// A job fails on one bad image, and its edit was refused on another.
		seekMix(3118680017),
		// A job moves between its stop for a stateless edit and the refusal of that edit.
		seekMix(4093023415),
		// A cut-off cluster has replayed, and the job is restarted empty during its failover.
		seekMix(2423262106),
		// A cluster is replaced after an edit has taken over, and before it has settled.
		seekMix(2278260990),
		// A replay is asked for before the run of a restart has saved.
		seekMix(2278261116),
		// A job whose replay was given up gets a jar in place of its SQL.
		seekMix(2278261267),
		// The target of a failover asks for a secret, and is cut off before it gets it.
		seekMix(5755002780043),
		// A suspended job fails over without a fence, begins a move, and is deleted.
		seekMix(411827213),
		// The last good version ran on an older Flink, and needs two consents.
		seekMix(411827386),
		// A request ends between the advice to withdraw it and the withdrawal.
		seekMix(4203953396),
		// A stateless version is rolled back before its first checkpoint.
		seekMix(1013544220),
		// A move stops a run that a restart has just begun.
		seekMix(1013544263),
		// A stateless edit comes with the failover of a replaced cluster, and crashes.
		seekMix(1344139528),
		// A cut-off cluster gives up a version with a consent, and the job fails over.
		seekMix(3654986688),
		// The last good version is stateful, and a stateless edit that throws blocks the failover.
		seekMix(2232151048),
		// A stateless job runs at the target of its move, and the move is canceled.
		seekMix(462631809),
		// A cluster with a stopped agent uses a consent, and the job fails over to a snapshot that a person has named.
		seekMix(1424736539),
		// A restart during a failover names a snapshot that needs a consent.
		seekMix(6588646720171),
		// A suspended job moves with a stateless spec, gets its earlier one back, and fails over.
		seekMix(3900761086076),
		// A job is undeleted into a cluster whose agent has just stopped, and fails over.
		seekMix(7329313972088),
		// A restart during a failover overtakes one without state, and the lost cluster is back before the job has left.
		seekMix(5088812676214),
		// A job moves with a version that has not settled, and whose state the last good one cannot take.
		seekMix(1063291058),
		// A cluster uses a consent while the hub is down, and is lost before it has connected again.
		seekMix(783611564),
		// A refused version is tried again with a new image, just as the job is seen to run.
		seekMix(3335586325),
		// The target of a failover starts the job without state, as asked, saves unseen, and is replaced.
		seekMix(2165384346),
		// An undeleted job is to start from another snapshot than it came with, and its cluster is replaced.
		seekMix(3486103742), seekMix(3265809499),
		// A cut-off cluster resumes from the very snapshot that a restart names, of which it has not heard. The job then moves.
		seekMix(3487456053),
		// The last good version needs both a consent and spec.allowNonRestoredState, and a rollback removes the latter.
		seekMix(1007191643),
		// A failover needs a consent, and meanwhile the lost cluster discards the checkpoint that the user has chosen.
		seekMix(4140055223),
		// A job is undeleted before it has reported a snapshot. The restart that names one is overtaken, and the next is withdrawn.
		seekMix(4140056970),
		// A cut-off cluster gives up a stateless edit, and reports that during the failover.
		seekMix(4140057258),
		// The target of a failover takes the user's choice as the job's state, and is lost before Flink has run it, or cannot restore it.
		seekMix(2653423342), seekMix(3772429135),
		// After a failover an edit fails, and only the version before it needs a secret that the new cluster cannot open.
		seekMix(375112823),
		// An undeleted job needs a person's choice, and the last good version can take none of its snapshots without a consent.
		seekMix(3772428992),
		// A job has given up its state and saved nothing since. It gets another restart, and its cluster is lost.
		seekMix(2554011942),
		// A job is suspended while its failover starts from a path without a snapshot.
		seekMix(2554012115),
		// A job with state is deleted while a stateless version runs in place of its refused edit.
		seekMix(2805502532),
		// A restart from a snapshot tries a refused stateless edit again, and fails.
		seekMix(3093485321),
		// Neither the version that wrote the state nor the last good one can take it.
		seekMix(42390903),
		// A stateless edit waits for the end of a move, whose source is replaced.
		seekMix(4076463469),
		// A failover is canceled whose replaced target has committed unseen.
		seekMix(1583757649),
		// A change is allowed after a refused restart from the snapshot that is the job's newest.
		seekMix(4042735126),
		// A cluster is removed after the backup.
		frozenMix(91020).withRestore(), frozenMix(91026).withRestore(),
		// A stateless job fails over in a replaced cluster before it has saved, and its next edit crashes.
		seekMix(3435080052),
		// The target of a suspended job's failover is away for long, and the restart that waits there is refused.
		seekMix(3435080100).withRestore(),
		// An undeleted job is failing over when the hub gets the backup with its predecessor, whose cluster was removed.
		seekMix(7700018).withRestore(),
		// A rollback cannot take the state of the version before it, which has not settled.
		seekMix(7700186).withRestore(),
		// A restart from a path without a snapshot is refused after a failover without a fence.
		seekMix(7700340).withRestore(),
		// An undeleted job fails over with a checkpoint of its predecessor, and the restored hub lacks its earlier versions.
		seekMix(4033064367).withManualFailovers().withRestore(),
		// A restart is refused for its state, and the snapshot that the job came with is gone.
		seekMix(323893668).withRestore(),
		// An agent comes back and replays by a consent that has ended, while a later consent is open.
		seekMix(323900243).withRestore(),
		// The backup has a blocked failover that is to start without state, and a later restart has ended that request.
		seekMix(323901952).withRestore(),
		// A run from the snapshot that is named during a failover crashes, and the last good version cannot take that snapshot.
		drawMix(323892825),
		// The backup lacks a failover that has fenced the job.
		drawMix(223317912), drawMix(223317984),
		// The restored hub shows the spec of its backup for a while, which lacks an open consent.
		drawMix(223318095),
		// spec.allowNonRestoredState comes after a run has failed without it.
		drawMix(223318346),
		// The last good version is stateless and cannot take the state of a failed one. The user rolls back to it.
		drawMix(1946630280),
		// After an undelete no good version is known. During a failover, the user rolls back to one without its consent.
		drawMix(987412352),
		// A failover that the backup lacks has fenced a suspended job.
		drawMix(987413210),
		// The last report of a cluster that is cut off shows a stateless version. The user rolls back to it, and fails over.
		drawMix(987414591),
		// A plain restart of a fenced job acts as a failover, while a restart without state is open.
		drawMix(1324074685),
		// The backup lacks an open restart, whose cluster can confirm the job only when its removed namesake is removed again.
		drawMix(1324076726),
		// The backup has a job that fails over from a removed cluster to its namesake, and that was deleted and undeleted since.
		drawMix(1324077064),
		// A failover waits for a stop that has died, and the last good version needs a consent for the snapshot that is chosen.
		drawMix(1324077437),
		// The backup lacks a secret that no agent can return, and the job gets an edit.
		drawMix(1324078478),
		// The backup lacks the version that wrote the newest state, and the restart from that state is refused.
		drawMix(751616427),
		// The backup has the job from before its deletion, and the only cluster that knew of the undelete is destroyed.
		drawMix(751614591),
		// The backup has a suspended job in a removed cluster, and nothing has happened to it since.
		drawMix(751617656),
		// A job whose state is not known is deleted with a stateless edit that never ran, and comes back with the version before.
		drawMix(751624680),
		// The backup has an open restart, and the cluster that carried it out is destroyed. Its namesake is older than the repeated removal.
		drawMix(751628677),
		// The restored hub shows a run from before the last good version, which Git has asked for again.
		drawMix(751630536),
		// A jar and the last good SQL are refused with the same id, and only the SQL could replay.
		drawMix(751631588),
		// A failover asks a person for its snapshot, and the last good version needs a consent to take it.
		drawMix(3811304115),
		// A restart on Flink 1.20 fails, and the job returns to its own savepoint, which Flink 2.3 wrote.
		drawMix(3811305500),
		// The first run of the last good version in a cluster is a return, and is killed before it works.
		drawMix(3580267755),
		// The target of a move is removed, and its last report advises an edit that the move refuses.
		drawMix(437011818),
		// A failover waits for the first report of an undeleted job, and the lost cluster comes back with it.
		drawMix(4255875918),
		// An edit is refused while the run of a restart has saved nothing, and a consent follows.
		drawMix(4255878654),
		// A job arrives with a stateless version that crashes, and its cluster is replaced before that has saved.
		drawMix(4255879205),
		// A restart is given up in a cluster that is cut off, a later run saves, and the cluster is destroyed.
		drawMix(3731223020),
		// The backup has a job from before its deletion, its cluster is removed again, and Git asks for a failover.
		drawMix(3731223108),
		// A restored hub deletes a job whose orphaned run was killed.
		drawMix(2253536881),
		// The job has returned to a stateless version, a rollback makes that its spec, and it fails over.
		drawMix(3537032402),
		// The hub and the cluster that knew a consent as used are both lost, and Git still has it.
		drawMix(3537040782),
		// The job is in a removed cluster, and the new one of that name is cordoned.
		drawMix(884559553),
		// A cluster without a fence is cut off with an open consent, and takes it after the failover has.
		drawMix(884560228),
		// A restored hub rolls back to a version whose jar was uploaded after the backup.
		drawMix(884563104),
		// Two jobs that the backup lacks start from snapshots of a third, and the cluster of one reaches the restored hub last.
		drawMix(3367469365),
		// A run is killed just after a checkpoint, a stateless edit starts at once, and the job returns from it.
		drawMix(3367470053),
		// The restored hub asks about another job, whose cluster was removed.
		drawMix(3367470137),
		// A failover waits for a person to name a snapshot, and then for a consent.
		drawMix(3367471171),
		// A cluster is cut off as it stops the job for a restart. That run saves and is killed, and the next one has saved nothing.
		drawMix(3367473037),
		// The backup has a failover whose cluster is removed again, and an edit whose jar no run has saved.
		drawMix(3367474445),
		// The target of a failover is removed, and its successor lacks a secret.
		drawMix(3367477744),
		// A restart without state is refused for its image, another image comes, and the run is killed.
		drawMix(3367477771),
		// The backup has spec.allowNonRestoredState, which was removed since, and the cluster is lost too.
		drawMix(3367482062),
		// The job fails over with state of Flink 2, and is rolled back to Flink 1.
		drawMix(3323786563),
		// The last good version is the spec of a suspended job that has moved since the backup, which has an earlier one.
		drawMix(3323786754), drawMix(3323790495),
		// A suspended job fails over with a restart from a missing snapshot, and is resumed.
		drawMix(3323789231),
		// The backup has a failover that starts the job, which fails again and again beside a refused edit.
		drawMix(3323792610),
		// A stateless version starts at the very time at which the hub refuses the next one.
		drawMix(3323806875),
		// The lost cluster begins a restart behind the marker and saves nothing. A plain restart has overtaken it.
		drawMix(3323811829),
		// The job has another program than in the backup, and its cluster was removed.
		drawMix(3323813454), drawMix(3636323365),
		// The backup has a settled run of a job that is undeleted since, with a bad program.
		drawMix(3323814278),
		// A cluster that is cut off starts the job again before it hears of its deletion with the policy orphan.
		drawMix(3323823458),
		// The job is deleted without a savepoint just after its Flink has saved and died.
		drawMix(1869272993),
		// A version that has saved nothing fails just after the job was rolled back from it.
		drawMix(3661929926),
		// A cluster is lost while it stops a run that had started empty, and has saved nothing.
		drawMix(3661931876),
		// A cluster without a fence deletes the job's state, and the version that is left cannot take the snapshot that a restart names.
		drawMix(1975043016),
		// The backup has a move whose target was replaced since, and an edit is lost with that target.
		drawMix(3472121441),
		// A failover out of a replaced cluster is canceled.
		drawMix(2536674636),
		// A stateless job fails over twice, the first time with an open restart without state. Then it fails.
		drawMix(2536674842),
		// A cluster is lost after a run of Flink 1 has failed on the state of Flink 2.
		drawMix(2536673134),
		// An edit fails in a replaced cluster, and only the version that had settled last needs a secret.
		drawMix(3876802959),
		// A stateless version returns after a move, and its cluster is replaced. Then the job gets a version with state.
		drawMix(2892654791),
		// Healing stops the version that runs in place of an edit, and only the refusal of that edit names the way out.
		drawMix(1921322639),
		// A restored hub gives a job again to the cluster that has an orphaned run of it, and the job has run elsewhere since.
		drawMix(1157002585),
		// A restored hub failed a job over between the removal of its cluster and the return of the one that had the name since.
		drawMix(15973274),
		// A job with an open consent moves to a cluster that the hub has not heard from since its start.
		drawMix(3146499247),
		// A restored hub has missed that a version settled. Its cluster is lost, and an edit cannot take that version's state.
		drawMix(2354865164),
		// A restart is refused after a failover without a fence, and the old cluster has discarded the job's own checkpoint.
		drawMix(129759275),
		// An undeleted job gets an older Flink before it has run again.
		drawMix(1713122578),
		// After a canceled failover, a restart without state runs a version that never saves.
		drawMix(3478671398),
	} {
		t.Run(fmt.Sprint(m.seed), func(t *testing.T) {
			r := m.play(t)
			if len(r.broken) > 0 && *shrinks {
				r = m.shrink(t, r)
			}
			r.check(t)
		})
	}
}
