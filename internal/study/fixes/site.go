package fixes

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim"
)

const (
	// minShare is the smallest part of a wait, loss or disk that is worth a change.
	minShare = 0.1
	// minUserShare is the smallest share of a saturated resource for which a client is held responsible.
	minUserShare = 0.2
	// minUtilization is the peak utilization below which a larger resource cannot even halve the time of a copy.
	minUtilization = 0.5
)

// A site is a group, topic or producer that has a problem, with the measured parts of that problem and the
// entries of the scenario that are involved in it.
type site struct {
	spec   *scenario.Spec
	metric string // with its labels
	wait   *wait.Wait
	ways   way.Counts
	// followers is what the out-of-sync replicas of its first topic waited for, or nil.
	followers  *wait.Wait
	goalMetric string
	removal    way.Way // for a rebalance metric, how the coordinator removes running members of the group
	// lag is the group's longest lag, for a rebalance pause. A rebalance waits for busy consumers, so the settings that
	// govern the lag are tried last.
	lag *wait.Wait

	isEndless       bool // the problem would continue after the run
	isUnrecoverable bool // the metric is an RTO that stranded groups keep from having a value, whatever the settings
	isInTransit     bool // see losesOnlyRecordsInTransit

	busyResources events // of the brokers; see findBusyResources

	topics    []int
	producers []*scenario.Producer
	groups    []*scenario.Group
	readers   []*scenario.Group // the groups that process duplicates, which others may have created
	callers   []*scenario.RequestSource
}

// waitsForOnlyBroker reports whether the delay is mainly due to the outage of a cluster's only broker.
func (s *site) waitsForOnlyBroker() bool {
	if s.wait == nil || len(s.topics) == 0 {
		return false
	}
	cluster := &s.spec.Clusters[s.spec.Topics[s.topics[0]].Cluster]
	return len(cluster.Brokers) == 1 && s.wait.Parts.Largest().Event == wait.NoReplica
}

// findSites returns the sites at which a run misses a goal, the worst first. subject may be nil.
func findSites(spec *scenario.Spec, run rerun.Run, g *goal, subject *result.Subject) []*site {
	problem := g.problemIn(run)
	names := g.missingMetrics(problem, run)
	if subject != nil && (len(names) == 0 || slices.Contains(names, subject.Metric) || subject.Metric != problem) {
		names = slices.Insert(slices.DeleteFunc(names, func(name string) bool { return name == subject.Metric }), 0,
			subject.Metric)
	}
	if len(names) == 0 {
		names = []string{problem}
	}
	return appendSites(nil, spec, run, g, names, subject)
}

// appendSites appends a site for each metric. One whose parts were not measured gets those of the first site.
func appendSites(
	sites []*site,
	spec *scenario.Spec,
	run rerun.Run,
	g *goal,
	names []string,
	subject *result.Subject,
) []*site {
	for _, name := range names {
		s := &site{spec: spec, metric: name, ways: waysOf(run.Set, name), goalMetric: g.Metric}
		s.findEntries()
		s.findCreatorsOfDuplicates()

		s.wait = s.findWait(run.Set, g.reported.Statistic)
		if explain.IsRebalanceMetric(name) && len(s.groups) > 0 {
			s.removal = explain.RemovalOf(run.Set, s.groups[0])
			if result.BaseName(name) == metricname.RebalancePause { // Shorter rebalances are no fewer.
				s.wait = explain.RebalanceWait(run.Set, name, s.groups[0].Name)
				s.lag = run.Set.MeasuredWait(metricname.LagTime+metricname.OfGroup(s.groups[0].Name), wait.Max)
			}
		}
		if len(s.ways) > 0 {
			s.wait = explain.WaitAtLoss(spec, run.Set, name, s.ways[0].Way, s.wait)
		}
		if len(s.topics) > 0 {
			s.followers = explain.FollowerWait(spec, run.Set, s.topics[0])
		}
		s.isEndless = hasEndlessProblem(run.Set.Continuation, g.Metric)

		if subject != nil && name == subject.Metric && subject.Wait != nil {
			s.wait = subject.Wait
		}
		// The model explains only figures that objectives name.
		if len(sites) > 0 && s.wait == nil && len(s.ways) == 0 {
			s.wait = sites[0].wait
			s.ways = sites[0].ways
		}

		s.narrowToOrigin()
		s.findBusyResources(run.Set)
		s.isUnrecoverable, s.isInTransit = len(run.Set.About.GroupsWithoutRTO(name)) > 0,
			s.losesOnlyRecordsInTransit(run.Set)
		sites = append(sites, s)
	}
	return sites
}

// losesOnlyRecordsInTransit reports whether the site's loss comes from a destroyed cluster, and amounts to less than
// negligibleDelay of its traffic at that time.
func (s *site) losesOnlyRecordsInTransit(set *result.Set) bool {
	isOtherWay := func(c way.Count) bool { return c.Way != way.NotMirrored && c.Way != way.UnreadInLostCluster }
	if !isLoss(s.metric) || len(s.ways) == 0 || slices.ContainsFunc(s.ways, isOtherWay) {
		return false
	}

	lostAt := scenario.Forever
	perSecond := 0.0
	for c := range s.spec.Clusters {
		lostAt = min(lostAt, s.spec.ClusterLostAt(c))
	}
	for _, p := range s.producers {
		if lostAt < s.spec.Duration && hasOwnRate(p) {
			perSecond += float64(workload.NewCurve(p.Rate, s.spec.Duration).Rate(sim.Time(max(0, lostAt-1))))
		}
	}
	return set.MeanOrZero(s.metric) < negligibleDelay*perSecond
}

func hasOwnRate(p *scenario.Producer) bool { return p.Arrivals.IsOpenLoop() && p.Rate.Shape != 0 }

// waysOf returns the ways behind a metric. Wrong aggregates have those of all losses and duplicates.
func waysOf(set *result.Set, metric string) (counts way.Counts) {
	names := []string{metric}
	if strings.HasPrefix(metric, "windows.") {
		names = result.MetricNamesWithPrefix("records.lost.", "records.duplicated.")
	}
	for _, name := range names {
		for _, s := range set.Ways(name) {
			counts.Add(way.Count{Way: s.Way, Where: s.Where, Records: s.Records})
		}
	}
	return counts
}

// findEntries sets the topics and clients from the labels of the site's metric, and from the places of its ways.
func (s *site) findEntries() {
	spec := s.spec
	group, _ := result.LabelValue(s.metric, "group")
	producer, _ := result.LabelValue(s.metric, "producer")
	isInvolved := func(topic int) bool { return slices.Contains(s.topics, topic) }

	for i := range spec.Groups {
		g := &spec.Groups[i]
		if g.Name == group {
			s.groups = []*scenario.Group{g}
			s.topics = g.Topics
			break
		}
		if slices.ContainsFunc(s.ways, func(c way.Count) bool { return c.Where == g.Name }) {
			s.groups = append(s.groups, g)
		}
	}
	for _, p := range allProducers(spec) {
		if p.Name == producer {
			s.producers = []*scenario.Producer{p}
			s.topics = p.TopicIndexes()
		}
	}

	if len(s.topics) == 0 {
		s.topics = topicsWithLabels(spec, s.metric)
	}
	if len(s.producers) == 0 {
		s.producers = slices.DeleteFunc(allProducers(spec), func(p *scenario.Producer) bool {
			return !slices.ContainsFunc(p.TopicIndexes(), isInvolved)
		})
	}
	if len(s.groups) == 0 {
		s.groups = pointersIf(spec.Groups, func(g *scenario.Group) bool {
			return slices.ContainsFunc(g.Topics, isInvolved)
		})
	}

	caller, hasCaller := result.LabelValue(s.metric, "caller")
	s.callers = pointersIf(spec.Requests, func(q *scenario.RequestSource) bool {
		return !hasCaller || q.Name == caller
	})
}

// findBusyResources sets the events of the brokers' resources that reach minUtilization.
func (s *site) findBusyResources(set *result.Set) {
	for _, r := range []struct {
		name  string
		event wait.Event
	}{{"cpu", wait.CPUBusy}, {"disk", wait.DiskBusy}, {"network", wait.NetworkBusy}} {
		if set.MaxOrZero(metricname.BrokerUtilizationPeak+metricname.OfResource(r.name)) >= minUtilization {
			s.busyResources = append(s.busyResources, r.event)
		}
	}
}

// narrowToOrigin reduces the groups of a site to the one that its wait belongs to.
func (s *site) narrowToOrigin() {
	if s.wait == nil {
		return
	}
	if i := slices.IndexFunc(s.groups, func(g *scenario.Group) bool { return g.Name == s.wait.Group }); i >= 0 {
		s.groups = s.groups[i : i+1]
	}
}

// topicsWithLabels returns the topics that the labels of a metric do not exclude.
func topicsWithLabels(spec *scenario.Spec, metric string) (topics []int) {
	name, hasName := result.LabelValue(metric, "topic")
	cluster, hasCluster := result.LabelValue(metric, "cluster")
	for i := range spec.Topics {
		t := &spec.Topics[i]
		if (!hasName || t.Name == name) && (!hasCluster || spec.Clusters[t.Cluster].Name == cluster) {
			topics = append(topics, i)
		}
	}
	return topics
}

// allProducers returns a new list of the scenario's producers and those of its forwarding groups.
func allProducers(spec *scenario.Spec) []*scenario.Producer {
	all := pointersIf(spec.Producers, func(*scenario.Producer) bool { return true })
	for i := range spec.Groups {
		if p := spec.Groups[i].Writer; p != nil {
			all = append(all, p)
		}
	}
	return all
}

func pointersIf[T any](all []T, keep func(*T) bool) (kept []*T) {
	for i := range all {
		if keep(&all[i]) {
			kept = append(kept, &all[i])
		}
	}
	return kept
}

// findWait returns the wait of the site's own metric, or else the longest stall or lag that can cause it.
func (s *site) findWait(set *result.Set, statistic wait.Statistic) (longest *wait.Wait) {
	name, _ := result.SplitMetricName(s.metric) // A latency has waits only under the labels that objectives use.
	if own := cmp.Or(set.MeasuredWait(s.metric, statistic), set.MeasuredWait(name, statistic)); own != nil &&
		name == metricname.ProduceLatency {
		return own // A slow producer also has a peak, which does not explain a percentile.
	}
	own := cmp.Or(set.MeasuredWait(s.metric, statistic), set.MeasuredWait(s.metric, wait.Max),
		set.MeasuredWait(name, statistic))
	if own != nil {
		return own
	}
	if name == metricname.ISRShrinks {
		return explain.LeadUpTo(s.spec, set, s.metric)
	}

	consider := func(metric string) {
		w := set.MeasuredWait(metric, wait.Max)
		if s.canFollowFrom(w) && (longest == nil || w.Seconds > longest.Seconds) {
			longest = w
		}
	}

	behind := explain.WaitsBehind(s.metric, s.ways)
	if slices.Contains(behind, metricname.LagTime) {
		for _, g := range s.groups {
			consider(metricname.LagTime + metricname.OfGroup(g.Name))
		}
	}
	if slices.Contains(behind, metricname.ProduceStall) {
		for _, i := range s.topics {
			t := &s.spec.Topics[i]
			consider(metricname.ProduceStall + metricname.OfTopic(t.Name))
			consider(metricname.ProduceStall +
				metricname.InCluster(s.spec.Clusters[t.Cluster].Name, metricname.OfTopic(t.Name)))
		}
	}
	return longest
}

// canFollowFrom reports whether a wait, which may be nil, can have led to the site's problem.
func (s *site) canFollowFrom(w *wait.Wait) bool {
	return w != nil && !explain.IsUnrelatedToRPO(s.spec, w, s.metric) &&
		(len(s.ways) == 0 || !explain.FollowsLoss(s.spec, w, s.ways[0].Way))
}

// shareOf returns the part of the site's problem that a setting governs on one side, from 0 to 1. Ways and
// metrics count as the producer's side, except for the records that a mirror has not written.
func (s *site) shareOf(row *setting, side wait.Side) float64 {
	// More consumers shorten a backlog, but a group that keeps up has none.
	if s.isUnrecoverable || (s.isInTransit && slices.Contains(row.ways, way.UnreadInLostCluster)) {
		return 0
	}

	share := max(row.shareOf(s.wait, side), min(minShare, row.shareOf(s.lag, side)))
	if side == wait.Follower {
		return max(share, s.shareOfMissingReplicas()*row.shareOf(s.followers, side))
	}
	if side == wait.Producer {
		share = max(share, s.shareByMetric(row))
	}
	// Whatever has caused a backlog, only spare capacity drains it.
	if side == wait.Consumer && result.HasPrefix(s.goalMetric, metricname.LagDrain) &&
		row.governs(wait.ProcessingRecords.On(side)) {
		share = max(share, minShare)
	}

	ofWays := 0.0
	for _, c := range s.ways {
		if slices.Contains(row.ways, c.Way) && side == sideOf(c.Way) {
			ofWays += c.Records / s.ways.Total()
		}
	}
	if s.isEndless && s.wait != nil { // Records cannot outlast a wait that never ends, so such settings are tried last.
		ofWays = min(ofWays, minShare)
	}
	return max(share, ofWays)
}

// shareOf returns the part of a wait, which may be nil, that a setting governs on one side.
func (s *setting) shareOf(w *wait.Wait, side wait.Side) (share float64) {
	if w == nil {
		return 0
	}
	for _, part := range w.Parts {
		if part.Side == side && s.governs(part.State) {
			share += part.Seconds / w.Parts.Total()
		}
	}
	return share
}

// shareByMetric returns the share of a setting that names the metric of the site or of its goal. The settings of a
// measured cause come first.
func (s *site) shareByMetric(row *setting) float64 {
	relieves := func(e wait.Event) bool { return row.governs(e.On(wait.Producer)) }
	switch {
	case row.isPaid && result.HasPrefix(s.metric, copyMetrics...) && !slices.ContainsFunc(s.busyResources, relieves):
		return 0 // Idle hardware does not limit a copy.
	case row.keepsMembers && slices.Contains(row.ways, s.removal):
		return 1
	case result.HasPrefix(s.metric, row.metrics...) && (s.wait == nil || !s.wait.IsOfFollowers()):
		return 1
	case result.HasPrefix(s.goalMetric, row.metrics...):
		return minShare
	}
	return 0
}

// shareOfMissingReplicas returns the part of the site's problem that is due to an ISR below min.insync.replicas.
func (s *site) shareOfMissingReplicas() float64 {
	switch {
	case result.HasPrefix(s.goalMetric, metricname.UnderMinISRTime):
		return 1
	case s.wait == nil:
		return 0
	}
	return s.wait.Parts.Of(wait.MinISR) / s.wait.Parts.Total()
}

// sideOf returns the client whose settings can prevent a way.
func sideOf(w way.Way) wait.Side {
	if w == way.NotMirrored {
		return wait.Forwarder
	}
	return wait.Producer
}

// sides lists the clients for which a record can wait, and the followers.
var sides = []wait.Side{wait.Producer, wait.Consumer, wait.Forwarder, wait.Follower}

// totalShareOf is like shareOf, for all sides together.
func (s *site) totalShareOf(row *setting) (total float64) {
	for _, side := range sides {
		total += s.shareOf(row, side)
	}
	return total
}

// largestShare returns the share of the largest part of the site's wait, or else that of its largest way.
func (s *site) largestShare() (share float64) {
	if s.wait != nil {
		for _, part := range s.wait.Parts {
			share = max(share, part.Seconds/s.wait.Parts.Total())
		}
		return share
	}
	for _, c := range s.ways {
		share = max(share, c.Records/s.ways.Total())
	}
	return share
}

// governs reports whether a setting can shorten a wait. An event on the path to a broker holds up only one
// client, so the settings of the others do not.
func (s *setting) governs(state wait.State) bool {
	reason := state.Event.Reason()
	isListed := slices.Contains(s.events, state.Event) || slices.Contains(s.reasons, reason)
	if state.Side == wait.Follower {
		// Relieving a broker helps its followers too, but avoiding or stopping it does not.
		relievesBroker := isListed && slices.Contains(brokerResources, reason) && s.scope != ofProducer &&
			s.scope != ofSlowBroker
		return relievesBroker || slices.Contains(s.followers, state.Event)
	}
	if !isListed {
		return false
	}

	isOnPath := slices.Contains(reasons{wait.Connection, wait.Link, wait.DeadConnection, wait.Quota, wait.NoLeader},
		reason)
	switch s.scope { //nolint:exhaustive // the other scopes serve all clients
	case ofProducer:
		return !isOnPath || state.Side != wait.Consumer
	case ofGroup:
		return !isOnPath || state.Side == wait.Consumer
	case ofForwarder:
		return state.Side == wait.Forwarder
	}
	return true
}

// writers returns the producers with which the site's groups forward records.
func (s *site) writers() (all []*scenario.Producer) {
	for _, g := range s.groups {
		if g.Writer != nil {
			all = append(all, g.Writer)
		}
	}
	return all
}

func (s *site) producersIn(sc scope, side wait.Side) []*scenario.Producer {
	own := s.producers
	if side == wait.Forwarder {
		own = s.writers()
	}
	if sc == ofProducer {
		return own
	}

	var total float64
	for i := range s.spec.Producers {
		total += peakByteRate(s.spec, &s.spec.Producers[i])
	}

	return slices.DeleteFunc(allProducers(s.spec), func(p *scenario.Producer) bool {
		isBusy := s.isBusy(wait.ProducerTraffic, p.Name)
		if s.wait == nil || len(s.wait.Users) == 0 {
			isBusy = peakByteRate(s.spec, p) >= minUserShare*total
		}
		return !isBusy || (sc == ofNeighbour && slices.Contains(own, p))
	})
}

func (s *site) isBusy(kind wait.UserKind, name string) bool {
	return s.wait != nil && slices.ContainsFunc(s.wait.Users, func(u wait.User) bool {
		return u.Kind == kind && u.Name == name && u.Share >= minUserShare
	})
}

// peakByteRate returns the highest rate of a producer, after compression. It is 0 if the producer has no rate
// of its own.
func peakByteRate(spec *scenario.Spec, p *scenario.Producer) float64 {
	if !hasOwnRate(p) {
		return 0
	}
	curve := workload.NewCurve(p.Rate, spec.Duration)
	return float64(curve.MaxRate(0, curve.End())) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio
}

func (s *site) groupsIn(sc scope) []*scenario.Group {
	if sc == ofReader {
		return s.readers
	}
	if sc != ofBusyGroup {
		return s.groups
	}
	return pointersIf(s.spec.Groups, func(g *scenario.Group) bool {
		return s.isBusy(wait.GroupTraffic, g.Name) && s.wait.Group != g.Name
	})
}

func (s *site) topicsIn(sc scope, side wait.Side) (topics []int) {
	switch {
	case sc == ofLargeTopic:
		return largeTopics(s.spec, s.clusterOn(side))
	case sc == ofTopic && side != wait.Forwarder:
		return s.topics
	}
	for _, g := range s.groups {
		if sc == ofTopic && g.Forward != nil {
			topics = append(topics, *g.Forward)
		} else if sc == ofChangelog && g.State != nil && g.State.Changelog != nil {
			topics = append(topics, *g.State.Changelog)
		}
	}
	return topics
}

// largeTopics returns the topics of a cluster that are at least minShare as large as the largest one.
func largeTopics(spec *scenario.Spec, cluster int) (topics []int) {
	sizes := spec.PartitionWriteRatesByTopic(0)
	for i, rate := range sizes {
		if t := &spec.Topics[i]; t.Cluster == cluster {
			sizes[i] = spec.LocalBytes(i, rate, spec.Duration, 1) * float64(t.Partitions*t.ReplicationFactor)
		} else {
			sizes[i] = 0
		}
	}
	largest := slices.Max(append(sizes, 0))
	for i, size := range sizes {
		if size > 0 && size >= minShare*largest {
			topics = append(topics, i)
		}
	}
	return topics
}

// clusterOn returns the index of the cluster that one side of the site uses.
func (s *site) clusterOn(side wait.Side) int {
	if topics := s.topicsIn(ofTopic, side); len(topics) > 0 {
		return s.spec.Topics[topics[0]].Cluster
	}
	return 0
}

// services returns the services that the site's groups or callers use. Those at which the problem was
// measured come first.
func (s *site) services() []*scenario.Service {
	var entries []int
	if _, isGroup := result.LabelValue(s.metric, "group"); isGroup {
		for _, g := range s.groups {
			entries = append(entries, g.Processing.Calls...)
		}
	} else {
		for _, q := range s.callers {
			entries = append(entries, q.EntryServices()...)
		}
	}

	var named, others []*scenario.Service
	for i, calls := range s.spec.CallFanOut(entries...) {
		v := &s.spec.Services[i]
		if (s.wait != nil && s.wait.Service == v.Name) ||
			slices.ContainsFunc(s.ways, func(c way.Count) bool { return c.Where == v.Name }) {
			named = append(named, v)
		} else if calls > 0 {
			others = append(others, v)
		}
	}
	return append(named, others...)
}
