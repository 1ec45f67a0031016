package parse

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// In every kind of rate, bytes per second are divided by the mean record size. The hash equals that
// of the same scenario written in records per second.
func TestByteRatesEqualRecordRates(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ size, bytes, records string }{
		"one rate":  {"1 KB", "60 MB/s", "60k/s"},
		"lognormal": {"{mean: 2 KiB, p99: 8 KiB}", "1 MiB/s", "512/s"},
		"constant":  {"1 KB", "{shape: constant, rate: 1 MB/s}", "1k/s"},
		"diurnal": {
			"1 KB",
			"{shape: diurnal, peak: 1 GB/s, peak_to_trough: 5}",
			"{shape: diurnal, peak: 1M/s, peak_to_trough: 5}",
		},
		"steps": {
			"1 KB", "{shape: steps, steps: [{at: 0 s, rate: 5 MB/s}, {at: 1 s, rate: 7/s}]}",
			"{shape: steps, steps: [{at: 0 s, rate: 5000/s}, {at: 1 s, rate: 7/s}]}",
		},
		"trace": {
			"1 KB", "{shape: trace, points: [{at: 0 s, rate: 5 MB/s}, {at: 1 s, rate: 10 KB/s}]}",
			"{shape: trace, points: [{at: 0 s, rate: 5000/s}, {at: 1 s, rate: 10/s}]}",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			with := func(rate string) *scenario.Spec {
				changed := strings.Replace(smallScenario, "record_size: 1 KiB", "record_size: "+c.size, 1)
				return mustParse(t, strings.Replace(changed, "rate: 10/s", "rate: "+rate, 1))
			}
			bytes, records := with(c.bytes), with(c.records)
			if bytes.SHA256 != records.SHA256 {
				t.Errorf("%s is %+v, want %+v", c.bytes, bytes.Producers[0].Rate, records.Producers[0].Rate)
			}
		})
	}
	got := mustParse(t, smallScenario, "producers.app.rate=3 MB/s",
		"producers.app.record_size=3 KB").Producers[0].Rate.Peak
	if got != 1000 {
		t.Errorf("the size that --set gives is not the one that counts: %v/s", got)
	}
}

// A rate of 60M/s with 1 KiB records is 61 GB/s, which is more than three brokers can receive.
func TestWarnsAboutRecordRateMeantAsBytes(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for set, want := range map[string]diag.Kind{
		"producers.app.rate=60M/s": "rate_unit_suspect",
		"producers.app.rate={shape: diurnal, peak: 5 G/h, peak_to_trough: 5}": "",
		"producers.app.rate={shape: diurnal, peak: 1G/s, peak_to_trough: 5}":  "rate_unit_suspect",
		"producers.app.rate=60 MB/s":                                          "",
		"producers.app.rate=9k/s":                                             "",
	} {
		checkSingleWarning(t, messages, set, mustParse(t, smallScenario, set).Warnings, want)
	}
}
