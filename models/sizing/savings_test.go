package sizing

import (
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// A fetcher carries 65 MB/s with the default buffers, and 3.1 GB/s with autotuned ones. Each of three
// brokers sends a third of the load through one fetcher.
func TestResizingConsidersTheBusiestFetcher(t *testing.T) {
	spec, problems := parse.Scenario("resize.yaml", []byte(`scenario: resize
duration: 1 h
cluster: {brokers: 12, racks: 3, hardware: {profile: m7g.xlarge, rtt_cross_rack: 1 ms, rtt_cross_rack_p99: 2 ms, tcp_window_ratio: 1}}
topics: [{name: t, partitions: 96, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 12, rate: 240 MB/s, record_size: 1 KB}]`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	for _, c := range []struct {
		brokers           int
		loadFactor        float64
		needsSettings, ok bool
	}{{12, 1, false, true}, {3, 1, true, true}, {3, 0.4, false, true}, {3, 50, true, false}} {
		settings, ok := bufferSettingsFor(spec, c.brokers, c.loadFactor)
		if (settings != "") != c.needsSettings || ok != c.ok {
			t.Errorf("%+v: got %q and %t", c, settings, ok)
		}
	}
}
