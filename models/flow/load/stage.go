package load

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/cleaners"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
)

// Input holds the run and the stages that this one uses.
type Input struct {
	*setup.Run
	Faults   *faults.Stage
	Cleaners *cleaners.Stage
}

// A Stage holds the extra traffic of one run, and computes the regular traffic on demand.
type Stage struct {
	Input
	extraLoads        []Extra
	reservations      []Reservation
	copyWaitsByBroker map[kafka.BrokerID][]CopyWait
	// summedLoads holds, by cluster, the result of MeanLoadForGroups in a large scenario. It is nil
	// until that is called.
	summedLoads []*MeanBrokerLoad
	// latestIntervals is the previous result of SteadyIntervals, whose divisions of the traffic the next call reuses.
	latestIntervals []SteadyInterval
}

// Extra returns the temporary traffic that has been added so far.
func (st *Stage) Extra() []Extra { return st.extraLoads }

// AddExtra adds temporary traffic to the brokers' load.
func (st *Stage) AddExtra(loads ...Extra) {
	st.extraLoads = append(st.extraLoads, loads...)
}

// ClearExtra removes all temporary traffic, before the stages that add it are repeated.
func (st *Stage) ClearExtra() {
	st.extraLoads = nil
	st.reservations = nil
	st.copyWaitsByBroker = nil
}

// A Reservation is the capacity that replicas take from a broker's clients while they catch up.
type Reservation struct {
	timespan.Span
	Broker  kafka.BrokerID
	Amounts brokerload.Amounts
}

// Reserve adds a reservation.
func (st *Stage) Reserve(r Reservation) { st.reservations = append(st.reservations, r) }

// Reservations returns a copy of the reservations, ordered by their start.
func (st *Stage) Reservations() []Reservation {
	return slices.SortedStableFunc(slices.Values(st.reservations), func(a, b Reservation) int {
		return cmp.Compare(a.From, b.From)
	})
}

// Detach makes a copy of the stage independent of its original.
func (st *Stage) Detach() {
	st.extraLoads = slices.Clone(st.extraLoads)
	st.summedLoads = nil
}
