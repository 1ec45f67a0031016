// Package perftest fits the latencies of a hardware profile to the output of kafka-producer-perf-test.
package perftest

import (
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/sim/regex"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Summary is the result of one run of kafka-producer-perf-test.
type Summary struct {
	Duration   time.Duration
	Rate       unit.Rate
	RecordSize unit.Bytes // 0 if the throughput is too low to be printed with two digits
	Latency    Quantiles
}

// Quantiles describes a distribution of produce latencies.
type Quantiles struct{ P50, P99, P999 time.Duration }

// summaryPattern matches the line of ProducerPerformance.Stats.printTotal. The decimal separator depends
// on the locale, and an MB is 2^20 bytes.
const summaryPattern = `(\d{1,15}) (?:steady state )?records sent, (\d{1,9}[.,]\d+) records/sec \((\d{1,6}[.,]\d+) MB/sec\),` +
	`.* (\d{1,9}) ms 50th, \d+ ms 95th, (\d{1,9}) ms 99th, (\d{1,9}) ms 99\.9th`

var summaryLinePattern = regex.Lazy(summaryPattern)

// ParseSummary reads the last summary line of the tool's output. With --warmup-records, that is the line
// without the warm-up.
func ParseSummary(output []byte) (Summary, error) {
	lines := summaryLinePattern().FindAllStringSubmatch(string(output), -1)
	if len(lines) == 0 {
		return Summary{},
			errors.New(
				`the summary line of kafka-producer-perf-test is missing; save the whole output, up to the line that ends in "99.9th."`,
			)
	}
	number := func(i int) float64 {
		// The pattern admits only numbers.
		v, _ := strconv.ParseFloat(strings.ReplaceAll(lines[len(lines)-1][i], ",", "."), 64)
		return v
	}
	millis := func(i int) time.Duration { return time.Duration(number(i)) * time.Millisecond }
	records := number(1)
	rate := number(2)
	mebibytes := number(3)
	s := Summary{Rate: unit.Rate(rate), Latency: Quantiles{millis(4), millis(5), millis(6)}}
	if records == 0 || rate == 0 || s.Latency.P50 > s.Latency.P99 || s.Latency.P99 > s.Latency.P999 {
		return Summary{},
			errors.New("the summary line has no records, or its percentiles are out of order; run the test again")
	}
	s.Duration = time.Duration(min(records/rate, 1e9) * float64(time.Second))
	if mebibytes >= 0.1 {
		s.RecordSize = unit.Bytes(mebibytes*float64(unit.MiB)/rate + 0.5)
	}
	return s, nil
}
