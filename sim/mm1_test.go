package sim

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim/rng"
)

const (
	evCustomerArrival Kind = iota + 1
	evCustomerDeparture
)

// mm1Queue is an M/M/1 queue: Poisson arrivals, exponential service times and one first-come,
// first-served server. The mean service time is one millisecond.
type mm1Queue struct {
	interarrivalRNG, serviceTimeRNG    rng.Stream
	meanInterarrival                   time.Duration // mean time between arrivals
	arrivalTimes                       []Time        // ring buffer with the arrival time of each customer in the system
	oldestCustomerIndex, customerCount int
	customerCountIntegral              float64 // integral of customerCount over time, in customer-nanoseconds
	lastEventAt                        Time
}

const mm1MeanServiceTime = time.Millisecond

func newMM1Queue(seed uint64, load float64) *mm1Queue {
	return &mm1Queue{
		interarrivalRNG:  rng.New(seed, "queue", "arrivals"),
		serviceTimeRNG:   rng.New(seed, "queue", "services"),
		meanInterarrival: time.Duration(float64(mm1MeanServiceTime) / load),
		arrivalTimes:     make([]Time, 1024),
	}
}

func (m *mm1Queue) start(q eventScheduler) {
	q.Schedule(Time(m.interarrivalRNG.ExpDuration(m.meanInterarrival)), evCustomerArrival, 0, 0)
}

// runUntilDeparture runs until a customer leaves and returns that customer's time in the system. It
// distinguishes arrivals from departures by the event's Entity, because not every eventScheduler
// stores the event kind.
func (m *mm1Queue) runUntilDeparture(q eventScheduler) time.Duration {
	for {
		e, _ := q.Next()
		m.customerCountIntegral += float64(m.customerCount) * float64(e.At-m.lastEventAt)
		m.lastEventAt = e.At
		if e.Entity == 0 {
			m.handleArrival(q, e.At)
			continue
		}
		arrivedAt := m.arrivalTimes[m.oldestCustomerIndex]
		m.oldestCustomerIndex = (m.oldestCustomerIndex + 1) % len(m.arrivalTimes)
		m.customerCount--
		if m.customerCount > 0 {
			q.Schedule(e.At.Add(m.serviceTimeRNG.ExpDuration(mm1MeanServiceTime)), evCustomerDeparture, 1, 0)
		}
		return e.At.Sub(arrivedAt)
	}
}

func (m *mm1Queue) handleArrival(q eventScheduler, now Time) {
	if m.customerCount == len(m.arrivalTimes) {
		grown := make([]Time, 2*len(m.arrivalTimes))
		n := copy(grown, m.arrivalTimes[m.oldestCustomerIndex:])
		copy(grown[n:], m.arrivalTimes[:m.oldestCustomerIndex])
		m.arrivalTimes = grown
		m.oldestCustomerIndex = 0
	}
	m.arrivalTimes[(m.oldestCustomerIndex+m.customerCount)%len(m.arrivalTimes)] = now
	m.customerCount++
	if m.customerCount == 1 {
		q.Schedule(now.Add(m.serviceTimeRNG.ExpDuration(mm1MeanServiceTime)), evCustomerDeparture, 1, 0)
	}
	q.Schedule(now.Add(m.interarrivalRNG.ExpDuration(m.meanInterarrival)), evCustomerArrival, 0, 0)
}

// The test checks the engine and the random streams against the closed form of M/M/1 at load 0.9: a
// mean sojourn time of 1/(µ−λ) = 10 service times, and 9 customers in the system.
//
// The standard error is estimated from 50 batch means. A batch of 100,000 customers is far longer
// than the queue's correlation length (about 360 customers), so the means are nearly independent.
// The estimated error is itself checked against the theoretical one.
func TestMM1QueueMatchesClosedForm(t *testing.T) {
	const batches, size = 50, 100_000
	var e Engine
	m := newMM1Queue(1, 0.9)
	m.start(&e)
	for range size / 10 { // Warm up the queue, so that the measurement starts in the steady state.
		m.runUntilDeparture(&e)
	}
	from := e.Now()
	m.customerCountIntegral = 0
	sum := 0.0
	squares := 0.0
	for range batches {
		batch := time.Duration(0)
		for range size {
			batch += m.runUntilDeparture(&e)
		}
		mean := float64(batch) / size / float64(mm1MeanServiceTime)
		sum += mean
		squares += mean * mean
	}
	mean := sum / batches
	standardError := math.Sqrt((squares/batches - mean*mean) / (batches - 1))
	if !(math.Abs(mean-10) <= 4*standardError) {
		t.Errorf("mean sojourn = %.3f ± %.3f service times, closed form 10", mean, standardError)
	}
	// The asymptotic variance of the mean waiting time is ρ(2+5ρ−4ρ²+ρ³)/(1−ρ)⁴ squared service
	// times per customer (Whitt, Planning queueing simulations, Management Science 35 (1989)). An
	// estimate from 50 batches has a relative error of 1/√98 ≈ 10 %, and the test allows four times
	// that.
	const load = 0.9
	variance := load * (2 + 5*load - 4*load*load + load*load*load) / math.Pow(1-load, 4)
	if want := math.Sqrt(variance / (batches * size)); !(math.Abs(standardError/want-1) <= 0.4) {
		t.Errorf("standard error = %.4f service times, theory %.4f", standardError, want)
	}
	meanCustomers := m.customerCountIntegral / float64(e.Now()-from)
	// The tolerance follows from Little's law, L = λW, with a factor of 1.2 for noise in the arrival rate λ.
	if !(math.Abs(meanCustomers-9) <= 4*0.9*standardError*1.2) {
		t.Errorf("mean number in the system = %.3f, closed form 9", meanCustomers)
	}
}
