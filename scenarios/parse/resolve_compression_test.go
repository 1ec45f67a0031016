package parse

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

const compressionScenario = `
scenario: t
duration: 1 min
cluster: {brokers: 3}
topics: [{name: a, partitions: 3, replication_factor: 3}, {name: b, partitions: 3, replication_factor: 3}]
producers:
  - {name: p, topic: a, rate: 40 MB/s, record_size: 800 B, config: {compression.type: gzip}}
  - {name: copier, config: {acks: all}}
consumers: [{group: copier, topics: [a], members: 1, processing: {time: 1 us}, forward: b}]
`

func TestCompressionRatioDeterminesStoredSize(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		set           []string
		sizeA, sizeB  float64 // expected stored bytes per record in topics a and b
		hasNote       bool
		row           string // the value and location of p's compression_ratio among the settings
		isRatioUnused bool
	}{
		{nil, 320, 800, true, "2.5", false},
		{[]string{"producers.p.compression_ratio=4"}, 200, 800, true, "4 --set", false},
		{[]string{"producers.p.compression_ratio=1"}, 800, 800, false, "1 --set", false},
		{[]string{"producers.p.config.compression.type=none"}, 800, 800, false, "", false},
		{[]string{"producers.p.config={}", "producers.p.client=franz-go"}, 480, 800, true, "1.67", false},
		{[]string{"producers.p.config={}", "producers.p.compression_ratio=1"}, 800, 800, false, "", false},
		{[]string{"producers.p.config={}", "producers.p.compression_ratio=4"}, 800, 800, false, "", true},
		{
			[]string{"producers.copier.config.compression.type=zstd", "producers.copier.compression_ratio=8"},
			320, 100, true, "2.5", false,
		},
	} {
		spec := mustParseFiles(t, compressionScenario, nil, c.set...)
		a, b := spec.TopicInflows(0)[0].MeanRecordBytes, spec.TopicInflows(1)[0].MeanRecordBytes
		if a != c.sizeA || b != c.sizeB {
			t.Errorf("%v: records have %g and %g bytes, want %g and %g", c.set, a, b, c.sizeA, c.sizeB)
		}
		name := fmt.Sprint(c.set)
		if note := spec.DescribeCompressionRatios(); (note != "") != c.hasNote {
			t.Errorf("%v: the note is %q, want one: %v", c.set, note, c.hasNote)
		} else if c.hasNote {
			messages.Check(t, name+" note", note)
		}
		row := ""
		for _, owner := range spec.EffectiveSettings() {
			for _, e := range owner.Settings {
				if e.Name == "compression_ratio" && owner.ComponentPaths[0] == "producers.p" {
					row = strings.TrimSpace(e.Value + " " + e.SourceLocation)
					if e.DefaultSource != "" {
						messages.Check(t, name+" source", e.DefaultSource)
					}
				}
			}
		}
		if row != c.row {
			t.Errorf("%v: the settings row is %q, want %q", c.set, row, c.row)
		}
		if hasWarningOfKind(spec, "compression_ratio_unused") != c.isRatioUnused {
			t.Errorf("%v: warnings %v, want one about the ratio: %v", c.set, spec.Warnings, c.isRatioUnused)
		}
	}
}

func TestOnlyNonDefaultCompressionRatioChangesHash(t *testing.T) {
	t.Parallel()
	assumed := mustParseFiles(t, compressionScenario, nil).SHA256
	if mustParseFiles(t, compressionScenario, nil, "producers.p.compression_ratio=2.5").SHA256 != assumed {
		t.Error("stating the assumed ratio changes the hash")
	}
	if mustParseFiles(t, compressionScenario, nil, "producers.p.compression_ratio=3").SHA256 == assumed {
		t.Error("another ratio has the same hash")
	}
}

func TestTraceInBytesIsNotCompressedAgain(t *testing.T) {
	t.Parallel()
	for heading, want := range map[string]float64{"BytesInPerSec": 32_000, "MessagesInPerSec": 32_000 * 320} {
		read := func(string) ([]byte, error) { return []byte("time," + heading + "\n0,32000\n60,32000\n"), nil }
		spec := mustParseFiles(t, compressionScenario, read, "producers.p.rate={shape: trace, file: day.csv}")
		got := float64(spec.Producers[0].Rate.Points[0].Rate) * spec.TopicInflows(0)[0].MeanRecordBytes
		if !(math.Abs(got-want) <= 1e-9*want) { // The tolerance allows for floating-point rounding.
			t.Errorf("%s: brokers receive %g B/s, want %g", heading, got, want)
		}
	}
}
