package clientrules

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Both times were measured without a broker, with CPython 3.11 on one core of an AMD EPYC.
const (
	// Unless the optional crc32c package is installed, kafka-python 2 computes checksums in Python.
	// MemoryRecordsBuilder.close of 2.3.3 took 131 to 136 ns per byte, for batches of 1 to 16 KiB.
	pythonChecksumTimePerByte = 133 * time.Nanosecond
	// Whenever aiokafka sends a batch, it wakes every send that waits for that partition
	// (MessageAccumulator.add_message). In 0.15.0, each took 10 to 15 µs, with 300 to 5,000 waiting.
	asyncioWakeUpTime = 12 * time.Microsecond
)

// maxInterpreterUtilization limits the interpreter's work at a producer's peak rate. It is an assumption: an
// application that sustains its rate has enough processes for it, and limits its concurrent sends.
const maxInterpreterUtilization = 0.5

// An InterpreterCost is the work that limits how fast a Python producer sends a backlog. It is zero for other clients.
type InterpreterCost struct {
	perByte, perWaitingSend, maxPerRecord time.Duration
}

// InterpreterCostOf returns the cost for one instance of a producer. It is zero if the producer has no rate of its own.
func InterpreterCostOf(p *scenario.Producer) (c InterpreterCost) {
	peak := p.Rate.PeakWithoutBursts()
	switch {
	case peak <= 0:
		return c
	case p.Client == scenario.KafkaPython && p.ClientVersion.IsBefore(kafkaconfig.LibraryVersion{3}):
		c.perByte = pythonChecksumTimePerByte
	case p.Client == scenario.AIOKafka:
		c.perWaitingSend = asyncioWakeUpTime
	default:
		return c
	}
	ratePerInstance := max(1, peak/float64(p.Instances))
	c.maxPerRecord = time.Duration(maxInterpreterUtilization / ratePerInstance * float64(time.Second))
	return c
}

// OfBatch returns the time to send a batch, behind which queuedRecords wait in its partition.
func (c InterpreterCost) OfBatch(records int32, bytes unit.Bytes, queuedRecords int64) time.Duration {
	work := time.Duration(bytes)*c.perByte + time.Duration(queuedRecords)*c.perWaitingSend
	return min(work, time.Duration(records)*c.maxPerRecord)
}
