package draft

import (
	"fmt"
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/format"
)

// AssumedRate is the total traffic in records per second if neither a file nor the user gives one.
const AssumedRate = 1000

// ShareOfKnownTraffic starts the comment on a guessed rate if the total of all rates is not a guess.
const ShareOfKnownTraffic = "an equal share per topic of the given "

// traffic is the total rate of all producers.
type traffic struct {
	recordsPerSecond float64
	isAssumed        bool
	source           string // how a producer's rate was derived from it
}

// chooseTraffic returns the rate that the user gave, or else the peak of the first traffic file, or
// else the assumed rate. The result is cached.
func (b *builder) chooseTraffic() traffic {
	if b.traffic.source != "" {
		return b.traffic
	}
	rate, origin := b.RecordsPerSecond, "from --rate"
	for _, f := range b.found.TrafficFiles {
		if rate > 0 {
			break
		}
		rate, _ = peakRate("{shape: trace, file: traffic.csv}", func(string) ([]byte, error) { return []byte(f.Text), nil }) // Most CSV files are not about traffic.
		origin = "the peak in " + f.Path
	}
	isAssumed, source := rate == 0, ShareOfKnownTraffic+format.RateInHundredths(rate)
	if isAssumed {
		rate, origin, source = AssumedRate, "an assumption; set it with --rate", "the files do not give the traffic"
	}
	b.IsTrafficAssumed = isAssumed
	b.traffic = traffic{rate, isAssumed, source}
	b.Assumptions = append(b.Assumptions, fmt.Sprintf("The traffic is %s records/s of 1 KiB (%s), divided equally among the topics.", format.Int(int64(rate+0.5)), origin))
	return b.traffic
}

// ParseRate converts a rate such as 20MB/s or 2000/s to records of 1 KiB per second.
func ParseRate(text string) (float64, error) {
	rate, ok := peakRate(strconv.Quote(text), nil)
	if !ok || rate <= 0 {
		return 0, fmt.Errorf("%s is not a rate; write it as in 20MB/s or 2000/s", quantity.Quote(text))
	}
	return rate, nil
}

// peakRate returns the highest value of a producer's rate: key, in records per second.
func peakRate(rate string, read parse.ReadFile) (peak float64, ok bool) {
	text := "{scenario: s, duration: 1 s, cluster: {brokers: 1}, topics: [{name: t, partitions: 1, replication_factor: 1}], producers: [{name: p, topic: t, record_size: 1 KiB, rate: " + rate + "}]}"
	spec, _ := parse.Scenario("rate", []byte(text), parse.Options{ReadFile: read})
	if spec == nil {
		return 0, false
	}
	return spec.Producers[0].Rate.PeakWithoutBursts(), true
}
