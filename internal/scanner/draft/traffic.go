package draft

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/timeseries"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// AssumedRate is the total traffic in records per second if neither a file nor the user gives one.
const AssumedRate = 1000

// traffic is the total rate of all producers.
type traffic struct {
	recordsPerSecond float64
	peakToTrough     float64 // of a daily curve with the same mean as the traffic file; 0 for a constant rate
	source           string  // how a producer's rate was derived from it
	file             string  // the traffic file; "" if none was read
	// shares holds each topic's fraction of the traffic. It is nil unless the file has columns for topics.
	shares map[string]float64
}

// chooseTraffic returns the rate that the user gave, or else the peak of the first traffic file, or
// else the assumed rate. The result is cached.
func (b *builder) chooseTraffic() traffic {
	if b.traffic.source != "" {
		return b.traffic
	}
	rate := b.RecordsPerSecond
	origin := "from --rate"
	division := "divided equally among the topics"
	var x export
	if rate == 0 {
		x, b.traffic.file = b.readTrafficFiles()
		rate = x.total.PeakWithoutBursts()
		origin = "the peak in " + b.Paths.Of(b.traffic.file)
	}
	isAssumed := rate == 0
	source := "an equal share per topic of the given " + format.DecimalRate(rate) + scenario.ShareTag
	if isAssumed {
		rate = b.assumedRate()
		origin = "a guess until you enter your rates or pass --rate"
		source = "no traffic file was read"
	}
	peakToTrough := peakToTroughOf(&x.total)
	if isAssumed && b.IsDay {
		peakToTrough = usualPeakToTrough
	}
	shares, missing := x.topicShares(b.topics)
	if shares != nil {
		division = "divided among the topics as in its columns"
	} else if x.columns > 0 {
		origin += ", summed over " + format.Count(x.columns, "column")
	}
	if len(missing) > 0 {
		b.note(configfile.Location{File: b.traffic.file}, false,
			"there is no column for %s, so little or no traffic is assumed there", format.Names("topic", missing))
	}
	b.IsTrafficAssumed = isAssumed
	b.traffic = traffic{rate, peakToTrough, source, b.traffic.file, shares}
	count := format.Int(int64(rate + 0.5))
	if rate < 1 {
		count = format.Significant(rate, 2)
	}
	b.assume("The traffic is %s records/s of 1 KiB (%s), %s.", count, origin, division)
	return b.traffic
}

// readTrafficFiles returns the first file that has traffic. It adds a note on each other file that seems meant as
// a traffic export.
func (b *builder) readTrafficFiles() (first export, path string) {
	isTopic := map[string]bool{}
	for i := range b.topics {
		isTopic[b.topics[i].Name] = true
	}
	for _, f := range b.found.TrafficFiles {
		at := configfile.Location{File: f.Path}
		if path != "" {
			if isMeantAsTraffic(f) {
				b.note(
					at,
					false,
					"not read, because the traffic comes from %s; put all series into one file",
					b.Paths.Of(path),
				)
			}
			continue
		}
		x, err := readExport(f.Text, func(name string) bool { return isTopic[name] })
		if err == nil {
			first = x
			path = f.Path
		} else if isMeantAsTraffic(f) {
			b.note(at, false, "not read as traffic: %v", err)
		}
		for _, text := range x.warnings {
			b.note(at, false, "%s", text)
		}
	}
	return first, path
}

// readExport reads a file with a column for each topic or broker, or else an ordinary trace.
func readExport(text string, isTopic func(string) bool) (export, error) {
	x, err := readRateColumns(text, isTopic)
	if x.columns > 0 {
		return x, nil
	}
	table, _ := timeseries.Read([]byte(text))
	if err != nil && table != nil && !table.HasLabeledSeries { // A trace might use only one of the columns.
		return x, err
	}
	var problem string
	x.total, problem = parseRateCurve("{shape: trace, file: traffic.csv}", func(string) ([]byte, error) {
		return []byte(text), nil
	})
	if x.total.PeakWithoutBursts() > 0 {
		return x, nil
	}
	if err == nil && table != nil && len(table.ValueColumnIndexes()) > 1 {
		problem = "it is unclear which columns are incoming traffic; give each a heading such as \"orders (MB/s)\" " +
			"or \"Broker 1 BytesInPerSec\""
	}
	return x, cmp.Or(err, errors.New(cmp.Or(problem, "all its rates are 0")))
}

var trafficHeadingRegex = regex.Lazy(`(?i)traffic|throughput|(bytes|messages)_?in|/s\b`)

// isMeantAsTraffic reports whether the user named a table, or its name or headings suggest traffic. Most CSV files
// in a repository hold other data.
func isMeantAsTraffic(f inventory.File) bool {
	const headingBytes = 256
	headings, _, _ := strings.Cut(f.Text[:min(len(f.Text), headingBytes)], "\n")
	return f.IsNamed ||
		trafficHeadingRegex().MatchString(filepath.Base(f.Path)+" "+headings)
}

// rateOf returns the records per second of a topic, which is one of count.
func (t *traffic) rateOf(topic string, count int) float64 {
	if t.shares == nil {
		return t.recordsPerSecond / float64(count)
	}
	return t.recordsPerSecond * t.shares[topic]
}

// peakToTroughOf returns the peak_to_trough of a daily curve that has the peak and the mean of a trace. The mean
// decides the disk usage and the bill. The result is 0 if the trace is almost constant, or much shorter than a day.
func peakToTroughOf(trace *scenario.RateCurve) float64 {
	const minLength, minRatio, maxRatio = 20 * time.Hour, 1.1, 20
	if len(trace.Points) == 0 || trace.Points[len(trace.Points)-1].At < minLength {
		return 0
	}
	peak := trace.PeakWithoutBursts()
	mean := trace.MeanRate(0, trace.Points[len(trace.Points)-1].At)
	if ratio := peak / max(2*mean-peak, peak/maxRatio); ratio >= minRatio {
		return ratio
	}
	return 0
}

// formatRate returns the rate: key for a peak in records per second. A day peaks at noon, and a short run
// starts at the peak.
func (b *builder) formatRate(rate float64) string {
	t := b.chooseTraffic()
	peak := format.DecimalRate(max(rate, 0.01))
	if t.peakToTrough == 0 {
		return peak
	}
	phase := ", phase: 12 h"
	if b.IsDay {
		phase = ""
	}
	return fmt.Sprintf("{shape: diurnal, peak: %s, peak_to_trough: %.2g%s}", peak, t.peakToTrough, phase)
}

// ParseRate converts a rate such as 20MB/s or 2000/s to records of 1 KiB per second.
func ParseRate(text string) (float64, error) {
	curve, _ := parseRateCurve(strconv.Quote(text), nil)
	rate := curve.PeakWithoutBursts()
	if rate <= 0 {
		return 0, fmt.Errorf("%s is not a rate; write it as in 20MB/s or 2000/s", quantity.Quote(text))
	}
	return rate, nil
}

// parseRateCurve parses a producer's rate: key. If that is invalid, it returns the zero value and the reason.
func parseRateCurve(rate string, read parse.ReadFile) (curve scenario.RateCurve, problem string) {
	text := "{scenario: s, duration: 1 s, cluster: {brokers: 1}, topics: [{name: t, partitions: 1, " +
		"replication_factor: 1}], producers: [{name: p, topic: t, record_size: 1 KiB, rate: " + rate + "}]}"
	spec, problems := parse.Scenario("rate", []byte(text), parse.Options{ReadFile: read, StartsAtZero: true})
	if spec == nil {
		return curve, problems[0].MessageWithoutKey()
	}
	return spec.Producers[0].Rate, ""
}
