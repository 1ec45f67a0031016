package clientrules

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// These are the CPU times of the harness's producers while they send backlogs of 100 to 3,000 records of 50 B to 10 kB
// to a mock broker, with CPython 3.11 on an AMD EPYC.
const (
	pythonTimePerBatch  = 800 * time.Microsecond
	pythonTimePerRecord = 30 * time.Microsecond // to complete its future and run a small callback
	// Unless the optional crc32c package is installed, kafka-python computes checksums in Python
	// (MemoryRecordsBuilder.close). That method was timed alone, in version 2.3.3.
	pythonChecksumTimePerByte = 133 * time.Nanosecond
	// Whenever aiokafka sends a batch, it wakes every send that waits for that partition
	// (MessageAccumulator.add_message).
	asyncioWakeUpTime = 24 * time.Microsecond
)

// maxInterpreterUtilization limits the interpreter's work at a producer's peak rate. It is an assumption: an
// application that sustains its rate has enough processes for it, and limits its concurrent sends.
const maxInterpreterUtilization = 0.5

// An InterpreterCost is the work that limits how fast a Python producer sends a backlog. It is zero for other clients.
type InterpreterCost struct {
	perByte, perWaitingSend time.Duration
	maxPerRecord            time.Duration // 0 means no limit
}

// InterpreterCostOf returns the cost for one instance of a producer. It is zero if the producer has no rate of its own.
func InterpreterCostOf(p *scenario.Producer) (c InterpreterCost) {
	switch p.Client { //nolint:exhaustive // other clients have no such cost
	case scenario.KafkaPython:
		c.perByte = pythonChecksumTimePerByte
	case scenario.AIOKafka:
		c.perWaitingSend = asyncioWakeUpTime
	default:
		return c
	}
	if p.Arrivals == scenario.SendAfterAck { // Its rate is only a limit, which it need not sustain.
		return c
	}
	peak := p.Rate.PeakWithoutBursts()
	if peak <= 0 {
		return InterpreterCost{}
	}
	ratePerInstance := max(1, peak/float64(p.Instances))
	c.maxPerRecord = max(1, time.Duration(maxInterpreterUtilization/ratePerInstance*float64(time.Second)))
	return c
}

// OfBatch returns the time to send a batch, behind which queuedRecords wait in its partition.
func (c InterpreterCost) OfBatch(records int32, bytes unit.Bytes, queuedRecords int64) time.Duration {
	if c == (InterpreterCost{}) {
		return 0
	}
	work := pythonTimePerBatch + time.Duration(records)*pythonTimePerRecord
	work += time.Duration(bytes)*c.perByte + time.Duration(queuedRecords)*c.perWaitingSend
	if c.maxPerRecord == 0 {
		return work
	}
	return min(work, time.Duration(records)*c.maxPerRecord)
}
