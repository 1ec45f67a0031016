package parse

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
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
	for _, c := range []struct {
		set                []string
		sizeA, sizeB       float64 // expected stored bytes per record in topics a and b
		note, row, warning string
	}{
		{nil, 320, 800, "2.5 assumed for gzip (producer p). Set compression_ratio", "2.5 assumed for gzip", ""},
		{[]string{"producers.p.compression_ratio=4"}, 200, 800, "Compression ratio: 4 for gzip (producer p).", "4 --set", ""},
		{[]string{"producers.p.compression_ratio=1"}, 800, 800, "", "1 --set", ""},
		{[]string{"producers.p.config.compression.type=none"}, 800, 800, "", "", ""},
		{[]string{"producers.p.config={}", "producers.p.client=franz-go"}, 480, 800, "1.67 assumed for snappy", "1.67 assumed for snappy", ""},
		{[]string{"producers.p.config={}", "producers.p.compression_ratio=1"}, 800, 800, "", "", ""},
		{[]string{"producers.p.config={}", "producers.p.compression_ratio=4"}, 800, 800, "", "", "compression_ratio has no effect"},
		{
			[]string{"producers.copier.config.compression.type=zstd", "producers.copier.compression_ratio=8"},
			320, 100, "(producer p), 8 for zstd (producer copier).", "2.5 assumed for gzip", "",
		},
	} {
		spec := mustParseFiles(t, compressionScenario, nil, c.set...)
		if a, b := spec.TopicInflows(0)[0].MeanRecordBytes, spec.TopicInflows(1)[0].MeanRecordBytes; a != c.sizeA || b != c.sizeB {
			t.Errorf("%v: records have %g and %g bytes, want %g and %g", c.set, a, b, c.sizeA, c.sizeB)
		}
		if note := spec.DescribeCompressionRatios(); !strings.Contains(note, c.note) || c.note == "" && note != "" {
			t.Errorf("%v: the note is %q, want %q", c.set, note, c.note)
		}
		row := ""
		for _, owner := range spec.EffectiveSettings() {
			for _, e := range owner.Settings {
				if e.Name == "compression_ratio" && owner.ComponentPaths[0] == "producers.p" {
					row = e.Value + " " + e.SourceLocation + strings.TrimPrefix(e.DefaultSource, "kafkasim, ")
				}
			}
		}
		if row != c.row {
			t.Errorf("%v: the settings row is %q, want %q", c.set, row, c.row)
		}
		warned := slices.ContainsFunc(spec.Warnings, func(w scenario.Problem) bool { return w.Kind == "compression_ratio_unused" })
		if warned != (c.warning != "") {
			t.Errorf("%v: warnings %v, want %q", c.set, spec.Warnings, c.warning)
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
