package incidents

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/impact"
)

// A rankedIncident is the sample from which one topic took the impact of an incident, with its severity.
type rankedIncident struct {
	SampledIncident
	lostRecords float64
	stall       time.Duration
}

// FirstIncident returns the sample that explains the first incident of the run, or nil if none was sampled.
func (st *Stage) FirstIncident() *SampledIncident {
	if st.firstIncident == nil {
		return nil
	}
	first := *st.firstIncident
	x := &first.Incident
	x.FullDiskBrokers = st.fullDiskBrokers(x)
	// Nothing else fills a disk in the yearly model.
	x.IsObjectStoreDown = st.ClusterLifetime > 0 && len(x.FullDiskBrokers) > 0
	return &first
}

// WorstIncidents returns the sample of the worst affected topic of each incident, ordered by lost records
// and then by write stall. Unless the effects keep their impacts, it returns only the first incident.
func (st *Stage) WorstIncidents() (worst []SampledIncident) {
	ranked := slices.Clone(st.rankedIncidents)
	slices.SortStableFunc(ranked, func(a, b rankedIncident) int {
		return cmp.Or(cmp.Compare(b.lostRecords, a.lostRecords), cmp.Compare(b.stall, a.stall))
	})
	if st.firstIncident != nil { // It is missing so far if it affects only clients.
		ranked = append(ranked, rankedIncident{SampledIncident: *st.firstIncident})
	}
	seen := map[time.Duration]bool{}
	for i := range ranked {
		if x := &ranked[i]; !seen[x.Incident.ClientAge] {
			seen[x.Incident.ClientAge] = true
			worst = append(worst, x.SampledIncident)
		}
	}
	return worst
}

// recordIncident notes the sample from which a topic took the impact of an incident, if impacts are kept.
func (st *Stage) recordIncident(sample SampledIncident, outcomes []impact.Outcome) {
	if st.Effects.ImpactsByPartition() == nil {
		return
	}
	x := rankedIncident{SampledIncident: sample}
	for i := range outcomes {
		o := &outcomes[i]
		x.lostRecords = x.lostRecords + o.LostAckedRecords + o.LostAcksZeroRecords
		x.stall = max(x.stall, o.ProduceStall.To-o.ProduceStall.From)
	}
	st.rankedIncidents = append(st.rankedIncidents, x)
}

// SampledIncident identifies the batch model run from which the flow model took the impact of an
// incident. impact.Sampler.Replay can repeat that run.
type SampledIncident struct {
	Incident    impact.Incident
	SampleIndex int
}

// fullDiskBrokers returns the brokers of an incident whose crash stands in for a full disk.
func (st *Stage) fullDiskBrokers(x *impact.Incident) (brokers []int) {
	for i := range x.Faults {
		f := &x.Faults[i]
		isSameCrash := func(b faults.BrokerFault) bool {
			return b.IsDiskFull && b.Kind == f.Kind && b.At.Sub(0) == x.ClientAge+f.At
		}
		if slices.ContainsFunc(st.Faults.BrokerFaults(), isSameCrash) {
			brokers = append(brokers, f.Target.Node)
		}
	}
	return brokers
}

// pickIncidentSampleIndex chooses which of the batch model's runs of an incident provides its
// impact, and returns its index. partition is that of a completed reassignment, and otherwise setup.NoIndex.
func (st *Stage) pickIncidentSampleIndex(x *incident, partition int32) int {
	first := &x.brokerFaults[0]
	n := st.ChooseSample(fmt.Sprint("incident", first.Kind, first.Brokers, partition), first.At, &st.random)
	if st.forcedSample > 0 {
		n = (st.forcedSample - 1) % st.Sampler.SampleCount()
		st.forcedSample = 0
	}
	return n
}

// ForceFirstSample selects the batch model's run (from 1) that the first incident uses. 0 picks one at random.
func (st *Stage) ForceFirstSample(number int) { st.forcedSample = number }
