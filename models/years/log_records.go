package years

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/overlap"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/years/logloss"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/stats/stratified"
)

// A logLoss holds the records per run that one cause loses, either in wiped logs or in their tails.
type logLoss struct {
	lossCause
	records, standardErrors metricValues
	incidents               metricValues // the expected number of incidents that lose any of those records
	terms                   []lossTerm
}

type lossCause struct {
	name         string
	isWipe       bool
	isHumanError bool
	isExcluded   bool // whether it needs a fault that the file excludes
}

// A lossTerm is the part of a logLoss that one combination of faults causes in one class of partitions.
type lossTerm struct {
	*logloss.Loss
	class   *partitionClass
	share   float64      // of the class's records in that logLoss
	ofClass metricValues // those records
}

// countRecords multiplies the losses of each class by the records of its partitions.
func (c *logCalculation) countRecords(classes []*partitionClass) (all []*logLoss) {
	for _, k := range classes {
		for i := range k.losses {
			cause := c.causeOf(&k.losses[i])
			at := slices.IndexFunc(all, func(l *logLoss) bool { return l.lossCause == cause })
			if at < 0 {
				at = len(all)
				all = append(all, &logLoss{
					lossCause:      cause,
					records:        c.metrics.newValues(),
					standardErrors: c.metrics.newValues(),
					incidents:      c.metrics.newValues(),
				})
			}
			all[at].terms = append(all[at].terms, lossTerm{Loss: &k.losses[i], class: k})
		}
	}

	for _, l := range all {
		counter := incidentCounter{l.incidents, map[incidentKey]float64{}}
		var removals overlap.Counter[originOnBrokers]
		for _, k := range classes {
			c.addClass(l, k, counter, &removals)
		}
		limit := c.maxIncidentsOf(l)
		for i := range l.incidents {
			l.incidents[i] = min(l.incidents[i], limit)
		}
	}
	return all
}

func (c *logCalculation) causeOf(l *logloss.Loss) lossCause {
	cause := lossCause{name: lostInSuccession, isWipe: l.Mean.WipedShare > 0, isHumanError: l.IsHumanError}
	if f := c.decisiveFaultOf(l); f != nil {
		cause.name = faultIdentifier(f)
	}
	cause.isExcluded = slices.ContainsFunc(l.Faults, func(i int) bool { return i >= len(c.layout.spec.Faults) })
	return cause
}

// decisiveFaultOf returns the only fault of a loss, or its human error. Otherwise it returns nil.
func (c *logCalculation) decisiveFaultOf(l *logloss.Loss) (decisive *scenario.Fault) {
	for _, i := range l.Faults {
		if f := &c.spec.Faults[i]; f.Process.Human || len(l.Faults) == 1 {
			decisive = f
		}
	}
	return decisive
}

// addClass adds the records of one class to a loss. A wipe loses the stored records, and a tail those of its length. Of
// those, the consumers lose the ones that they have not read.
func (c *logCalculation) addClass(
	l *logLoss, k *partitionClass, counter incidentCounter, removals *overlap.Counter[originOnBrokers],
) {
	ofClass := c.metrics.newValues()
	sum := l.mergeTerms(k, ofClass)
	if sum.PerYear == 0 {
		return
	}
	perRun := sum.PerYear * float64(c.spec.Duration) / float64(scenario.Year)
	topicLabels := tally.TopicLabels(c.spec)
	decidingBrokers := c.decidingBrokersOf(l, k)

	for _, m := range k.members {
		age := m.records.Age.Seconds()
		truncated := min(age, float64(sum.Mean.WipedShare*age)+sum.Mean.TailSeconds)
		unread := min(truncated, sum.Mean.UncommittedSeconds+c.unreadSeconds[m.topic])
		brokers := fmt.Sprint(k.cluster, decidingBrokers(m.brokers))

		origin, removal := m.records.RemovalFrom(m.number, overlap.Loss{Truncated: truncated, Unread: unread})
		removal.Frequency = perRun
		distinct := removals.Add(originOnBrokers{origin, brokers}, removal)

		add := func(metric string, seconds float64) {
			records := seconds * m.records.Rate() * removal.Share
			for _, i := range c.metrics.columnsOf(metric, topicLabels[m.records.Origin], m.records.Source) {
				ofClass[i] += float64(perRun * records)
				counter.raise(incidentKey{i, brokers}, perRun*-math.Expm1(-records))
			}
		}
		add(metricname.RecordsTruncated, distinct.Truncated)
		add(metricname.RecordsLostAcked, distinct.Unread)
		add(metricname.LossBoundAcked, truncated)
	}

	for i, records := range ofClass {
		l.records[i] += records
		l.standardErrors[i] += float64(records * sum.RelativeError)
	}
}

// An originOnBrokers identifies the copies of one origin's records that are lost together.
type originOnBrokers struct {
	lossbound.Origin
	brokers string
}

// decidingBrokersOf returns a function whose result is equal for the replica sets that a loss hits together.
func (c *logCalculation) decidingBrokersOf(l *logLoss, k *partitionClass) func(replicas []int) []int {
	isAlways := func(holds func(*scenario.FaultProcess) bool) bool {
		return !slices.ContainsFunc(l.terms, func(t lossTerm) bool {
			f := c.decisiveFaultOf(t.Loss)
			return t.class == k && (f == nil || !holds(f.Process))
		})
	}
	hitsLeader := func(p *scenario.FaultProcess) bool { return p.PriorCut > 0 }
	hitsCluster := func(p *scenario.FaultProcess) bool {
		wipesOnlySome := l.isWipe && p.Emptied > 0 && p.Emptied < 1
		return p.Each == "cluster" && sparesNoBroker(p, &c.spec.Clusters[k.cluster]) && !wipesOnlySome
	}

	switch {
	case isAlways(hitsLeader):
		return func(replicas []int) []int { return replicas[:1] }
	case isAlways(hitsCluster):
		return func([]int) []int { return nil }
	}
	return func(replicas []int) []int { return slices.Sorted(slices.Values(replicas)) }
}

// mergeTerms returns the terms of a class as one loss, and sets their shares of its records.
func (l *logLoss) mergeTerms(k *partitionClass, records metricValues) (sum logloss.Loss) {
	var terms []*lossTerm
	perYear := 0.0
	for i := range l.terms {
		if t := &l.terms[i]; t.class == k {
			terms = append(terms, t)
			perYear += t.PerYear
			sum = *t.Loss
		}
	}

	sum.PerYear = perYear
	sum.Mean = logloss.Outcome{}
	for _, t := range terms {
		sum.Mean.Add(t.PerYear/perYear, t.Mean)
	}
	for _, t := range terms {
		t.share = t.PerYear * t.Mean.Size() / (perYear * sum.Mean.Size())
		t.ofClass = records
	}
	return sum
}

// An incidentCounter counts an incident once, however many partitions on the same brokers it affects.
type incidentCounter struct {
	byColumn metricValues
	counted  map[incidentKey]float64
}

type incidentKey struct {
	column  int
	brokers string
}

func (c incidentCounter) raise(key incidentKey, incidents float64) {
	if more := incidents - c.counted[key]; more > 0 {
		c.byColumn[key.column] += more
		c.counted[key] = incidents
	}
}

// maxIncidentsOf returns how often a single cause occurs, because one occurrence can hit many replica sets.
func (c *logCalculation) maxIncidentsOf(l *logLoss) (count float64) {
	for i := range c.spec.Faults {
		if f := &c.spec.Faults[i]; faultIdentifier(f) == l.name {
			count += c.layout.frequencyPerRun(f)
		}
	}
	return cmp.Or(count, math.Inf(1))
}

// estimate returns the measure q per run. More simulated incidents do not reduce its error.
func (l *logLoss) estimate(q impactMeasure) stratified.Estimate {
	return stratified.Estimate{Mean: q.valueOf(l.records), SystematicError: q.valueOf(l.standardErrors)}
}

// unreadSecondsByTopic returns the mean age of the oldest unread record in a run without faults. It is infinite without
// a group. If a mirror reads a topic, only mirrors count, because the records that they have copied survive.
func (l *clusterLayout) unreadSecondsByTopic(run *tally.Counts, transit []time.Duration) []float64 {
	ofGroups := make([]float64, len(l.spec.Topics))
	ofMirrors := make([]float64, len(l.spec.Topics))
	for i := range l.spec.Groups {
		g := &l.spec.Groups[i]
		// The sketch has only the times with a backlog, weighted by their nanoseconds.
		backlog := time.Duration(run.Groups[i].LagTime.Sum() / float64(l.loadCyclePeriod))
		fetch := l.spec.Clusters[g.Cluster].Brokers[0].Hardware.RTTCrossRack.Median
		unread := (backlog + max(1, fetch, transit[i])).Seconds()
		for _, t := range g.Topics {
			ofGroups[t] = max(ofGroups[t], unread)
			if l.spec.IsMirror(g) {
				ofMirrors[t] = max(ofMirrors[t], unread)
			}
		}
	}

	for t := range ofGroups {
		ofGroups[t] = cmp.Or(ofMirrors[t], ofGroups[t], math.Inf(1))
	}
	return ofGroups
}
