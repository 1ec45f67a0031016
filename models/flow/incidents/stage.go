package incidents

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/catchup"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	Faults  *faults.Stage
	CatchUp *catchup.Stage
	Effects *effects.Log
}

// A Stage holds the state of this stage in one run.
type Stage struct {
	Input
	// random numbers for choosing among the batch model's runs of an incident
	random rng.Stream
	// random numbers for the times at which producers send their waiting records
	flushRandom rng.Stream
	// which batch model run (from 1) the first incident uses; 0 picks one at random
	forcedSampleNumberOfFirstIncident int
	// by producer, its longest wait for an ISR that no controller can shrink
	longestStallsWithoutQuorum                                               map[int]time.Duration
	transactionOutages                                                       TransactionOutages
	fencedBrokerCount                                                        float64
	firstIncident                                                            *SampledIncident
	clusterOutages                                                           []ClusterOutage
	failovers                                                                []failover
	rankedIncidents                                                          []rankedIncident // empty unless impacts are kept
	leaderlessCountedUntil, underMinISRCountedUntil, unavailableCountedUntil countedUntilByPartition
}

// Start seeds the random streams of the incidents.
func (st *Stage) Start() {
	st.random, st.flushRandom = rng.New(st.Seed, "incidents", "draws"), rng.New(st.Seed, "incidents", "flushes")
	st.longestStallsWithoutQuorum = map[int]time.Duration{}
}

// Simulate samples the impact of each incident and completed reassignment, and records its effects.
func (st *Stage) Simulate() error {
	for _, x := range st.incidents() {
		if err := st.applyIncident(&x); err != nil {
			return err
		}
	}
	if err := st.completeReassignments(); err != nil {
		return err
	}
	st.countPreferredElections()
	return nil
}

func (st *Stage) LongestStallsWithoutQuorum() map[int]time.Duration {
	return st.longestStallsWithoutQuorum
}

func (st *Stage) TransactionOutages() *TransactionOutages { return &st.transactionOutages }

func (st *Stage) FencedBrokerCount() float64 { return st.fencedBrokerCount }

func (st *Stage) FirstIncident() *SampledIncident { return st.firstIncident }

func (st *Stage) ClusterOutages() []ClusterOutage { return st.clusterOutages }
