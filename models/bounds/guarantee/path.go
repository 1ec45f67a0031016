package guarantee

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// PathAssumptions states when a step that ForPaths finds safe really cannot lose or duplicate records.
const PathAssumptions = "It covers the scenario's faults and, one at a time, a client crash, a network fault, " +
	"the loss of a broker and the loss of a cluster that has a mirror or a standby. " +
	"It assumes that other outages end " +
	"before producers time out, that groups stay ahead of retention, and that records fit the size limits."

// ForPaths returns each of Spec.Paths without its counts, and with whether its steps can lose or duplicate records
// under PathAssumptions.
func ForPaths(spec *scenario.Spec) (paths []result.Path) {
	all := spec.Paths()
	if len(all) == 0 {
		return nil
	}
	p := newPipeline(spec)
	for i := range all {
		paths = append(paths, p.newRoute(&all[i]).describe())
	}
	return paths
}

// A risk is whether a step can lose records, or whether it can duplicate them.
type risk struct {
	causes     []string // a clause for each way in which it can; empty if it cannot
	protection string   // a clause on why it cannot
}

func (r *risk) addIf(applies bool, cause string) {
	if applies && !slices.Contains(r.causes, cause) {
		r.causes = append(r.causes, cause)
	}
}

func (r *risk) verdict() (isPossible bool, reason string) {
	if len(r.causes) == 0 {
		return false, r.protection
	}
	return true, strings.Join(r.causes, "; ")
}

// A pipeline holds the facts about a scenario that all its paths share.
type pipeline struct {
	spec *scenario.Spec
	// recoverable is the scenario without the faults that permanently take down a whole cluster. Such a cluster
	// loses records, but no client ever sees its truncated logs.
	recoverable     *scenario.Spec
	clusters        []clusterTraits
	failovers       map[int]scenario.Failover // by group
	hasServerFaults bool
}

func newPipeline(spec *scenario.Spec) *pipeline {
	p := &pipeline{spec: spec, recoverable: new(*spec), failovers: map[int]scenario.Failover{}}
	p.recoverable.Faults = slices.DeleteFunc(slices.Clone(spec.Faults), func(f scenario.Fault) bool {
		return f.Target.Kind == scenario.TargetCluster && f.Kind.Traits().StopsTarget && f.Process == nil &&
			f.Duration == scenario.Forever
	})
	p.hasServerFaults = slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool { return f.Kind.AffectsServers() })
	for i := range spec.Clusters {
		p.clusters = append(p.clusters, clusterTraitsOf(&spec.Clusters[i]))
	}
	for _, x := range spec.Failovers() {
		p.failovers[x.Group] = x
	}
	return p
}

// A route is a path with the connections between its steps.
type route struct {
	*pipeline
	path *scenario.Path
	// readers and writers hold, by topic, the steps of the path that read it and write it. A group that is switched
	// reads through its failover step.
	readers, writers map[int][]int
}

func (p *pipeline) newRoute(path *scenario.Path) *route {
	r := &route{pipeline: p, path: path, readers: map[int][]int{}, writers: map[int][]int{}}
	for i, step := range path.Steps {
		for _, t := range r.inputsOf(i) {
			r.readers[t] = append(r.readers[t], i)
		}
		for _, t := range r.outputsOf(step) {
			r.writers[t] = append(r.writers[t], i)
		}
	}
	return r
}

// followsFailover reports whether step i is a group that is switched.
func (r *route) followsFailover(i int) bool {
	return i > 0 && r.path.Steps[i-1].Kind == scenario.FailoverStep
}

// inputsOf returns the topics from which step i takes records, whether or not they are on the path.
func (r *route) inputsOf(i int) []int {
	step := r.path.Steps[i]
	if step.Kind == scenario.FailoverStep || (step.Kind == scenario.GroupStep && !r.followsFailover(i)) {
		return r.topicsReadBy(step.Index)
	}
	return nil
}

func (p *pipeline) topicsReadBy(group int) []int {
	return slices.Concat(p.spec.Groups[group].Topics, p.failovers[group].Topics)
}

// outputsOf returns the topics that a step writes, whether or not they are on the path.
func (p *pipeline) outputsOf(step scenario.Step) (topics []int) {
	if step.Kind == scenario.ProducerStep {
		return p.spec.TopicsWrittenBy(&p.spec.Producers[step.Index])
	}
	if step.Kind != scenario.GroupStep {
		return nil
	}
	for _, t := range []*int{p.spec.Groups[step.Index].Forward, p.failovers[step.Index].Forward} {
		if t != nil {
			topics = append(topics, *t)
		}
	}
	return slices.Compact(topics)
}

// describe returns the path as a result shows it.
func (r *route) describe() result.Path {
	out := result.Path{From: r.spec.Producers[r.path.Producer].Name, To: r.spec.Groups[r.path.Group].Name}
	for i := range r.path.Steps {
		s := r.describeStep(i)
		out.Steps = append(out.Steps, s)
		out.CanLose = out.CanLose || s.CanLose
	}
	for i, step := range r.path.Steps {
		if step.Kind == scenario.TopicStep {
			for _, reader := range r.readers[step.Index] {
				out.Steps[reader].After = append(out.Steps[reader].After, i)
			}
		}
	}
	out.CanDuplicate = r.canDeliverDuplicates(out.Steps)
	return out
}

// canDeliverDuplicates reports whether a step can create duplicates that no later group drops.
func (r *route) canDeliverDuplicates(steps []result.PathStep) bool {
	passesOn := make([]bool, len(steps))
	for i, step := range r.path.Steps {
		passesOn[i] = steps[i].CanDuplicate ||
			slices.ContainsFunc(steps[i].After, func(source int) bool { return passesOn[source] })
		if step.Kind != scenario.GroupStep {
			continue
		}
		if g := &r.spec.Groups[step.Index]; g.IgnoresUpstreamDuplicates() {
			passesOn[i] = !g.IgnoresRereads() &&
				(steps[i].CanDuplicate || (r.followsFailover(i) && steps[i-1].CanDuplicate))
		}
	}
	return passesOn[r.path.StepIndex(scenario.GroupStep, r.path.Group)]
}

func (r *route) describeStep(i int) result.PathStep {
	step := r.path.Steps[i]
	out := result.PathStep{Name: r.spec.StepName(step), Kind: step.Kind}
	var loss, duplication risk
	var cluster int
	switch step.Kind {
	case scenario.ProducerStep:
		p := &r.spec.Producers[step.Index]
		cluster = r.spec.Topics[p.Topic].Cluster
		loss = producerLoss(p)
		duplication = r.producerDuplication(step)
		if p.Location != nil {
			cluster = p.Location.Cluster
		}
	case scenario.TopicStep:
		cluster = r.spec.Topics[step.Index].Cluster
		loss = r.topicLoss(step.Index)
		duplication = risk{protection: "a topic only stores records"}
		out.After = r.writers[step.Index]
	case scenario.FailoverStep:
		cluster = r.spec.Groups[step.Index].Cluster
		loss, duplication = r.failoverRisks(step.Index)
		if x, moves := r.failovers[step.Index]; moves {
			out.Standby = r.spec.Clusters[x.Cluster].Name
		}
	case scenario.GroupStep:
		cluster = r.spec.Groups[step.Index].Cluster
		loss = r.groupLoss(step.Index)
		duplication = r.groupDuplication(step)
		if r.followsFailover(i) {
			out.After = []int{i - 1}
		}
	}
	if len(r.spec.Clusters) > 1 {
		out.Cluster = r.spec.Clusters[cluster].Name
	}
	out.CanLose, out.LossReason = loss.verdict()
	out.CanDuplicate, out.DuplicateReason = duplication.verdict()
	return out
}
