package evidence

import (
	"compress/gzip"
	"os"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/harness/saved"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

func mustParse(t *testing.T, name, text string, assignments ...string) *scenario.Spec {
	t.Helper()
	var overrides []scenario.Override
	for _, assignment := range assignments {
		o, err := parse.OverrideFlag(assignment)
		if err != nil {
			t.Fatal(err)
		}
		overrides = append(overrides, o)
	}
	spec, problems := parse.Scenario(name, []byte(text), parse.Options{Overrides: overrides})
	if len(problems) > 0 {
		t.Fatalf("%s: %v", name, problems)
	}
	return spec
}

func readMeasuredScenario(t *testing.T, path string) *scenario.Spec {
	t.Helper()
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()
	text, err := gzip.NewReader(file)
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	set, err := result.Read(text)
	if err != nil || set.Origin != result.Measured {
		t.Fatalf("%s is not a measurement: %v", path, err)
	}
	measured, err := saved.Open(set, nil)
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	spec, err := measured.Spec()
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return spec
}

// The flow model has not been scored on this series. Generated series cannot change that, as they have one cluster.
func TestEvidenceDependsOnTheModel(t *testing.T) {
	t.Parallel()
	spec := readMeasuredScenario(t, studiesDir+"/2026-12-30-regions/regions-failover/measured.json.gz")
	for model, isChecked := range map[string]bool{
		modelname.Batch: true, modelname.Flow: false, modelname.Yearly: false,
	} {
		if got := For(spec, model); (len(got.Unmeasured) == 0) != isChecked || len(got.Measured) == 0 {
			t.Errorf("%s: got %+v", model, got)
		}
	}
}

func TestEvidenceDependsOnKindAndSeverity(t *testing.T) {
	t.Parallel()
	const base = `scenario: s
duration: 1 min
cluster: {brokers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KB}]
`
	loss := func(percent string) string {
		return "{at: 5 s, kind: network_loss, target: broker 1, loss: " + percent + " %}"
	}
	measured := coverage{}
	for _, u := range usesOf(mustParse(t, "measured", base,
		"faults=["+loss("4")+", "+loss("30")+", "+loss("100")+"]")) {
		measured.add(u)
	}
	for _, c := range []struct {
		set        string
		unmeasured []result.EvidenceEntry
	}{
		{"faults=[" + loss("30") + ", " + loss("2") + "]", nil},
		{"producers.p.record_size=10 B", nil},
		{
			"faults=[" + loss("10") + ", " + loss("50") + "]",
			[]result.EvidenceEntry{{Kind: "network_loss", Words: "packet loss above 30 %"}},
		},
		{
			"faults=[" + loss("0.5") + "]",
			[]result.EvidenceEntry{{Kind: "network_loss", Words: "packet loss below 4 %"}},
		},
		{"faults=[" + loss("0") + "]", []result.EvidenceEntry{{Kind: "network_loss", Words: "packet loss below 4 %"}}},
		{
			"faults=[{at: 5 s, kind: network_loss, target: active controller, loss: 10 %}]",
			[]result.EvidenceEntry{{Kind: "network_loss", Words: "packet loss on controllers"}},
		},
		{
			"faults=[{at: 5 s, kind: slow_disk, target: broker 1, factor: 5}]",
			[]result.EvidenceEntry{{Kind: "slow_disk", Words: "slow disks"}},
		},
		{"producers.p.client=sarama", []result.EvidenceEntry{{Kind: "sarama", Words: "Sarama"}}},
		{
			"producers.p.record_size=100 KB",
			[]result.EvidenceEntry{{Kind: "record_size", Words: "record sizes above 1 KB"}},
		},
	} {
		got := measured.judge(usesOf(mustParse(t, "case", base, c.set)))
		if !slices.Equal(got.Unmeasured, c.unmeasured) || len(got.Measured) == 0 {
			t.Errorf("%s: got %+v, want %+v as unmeasured", c.set, got, c.unmeasured)
		}
	}
}
