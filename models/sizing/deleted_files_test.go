package sizing

import (
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// With file.delete.delay.ms at one minute and 50 MB/s of traffic, deleted segments occupy 3 GB on
// each of the three brokers.
func TestDiskSpaceIncludesDeletedFiles(t *testing.T) {
	t.Parallel()
	space := func(delay string) float64 {
		spec, problems := parse.Scenario("test.yaml", []byte(`scenario: small-volume
duration: 20 min
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3, config: {retention.bytes: 8589934592, file.delete.delay.ms: `+
			delay+`}}]
producers: [{name: p, topic: t, rate: 50 MB/s, record_size: 10 KB}]
`), parse.Options{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		var d Demand
		if err := d.SetLoadFromScenario(spec); err != nil {
			t.Fatal(err)
		}
		bytes, _ := d.diskUsage(&BrokerCapacity{}, 3)
		return bytes
	}
	// The tolerance of 10 bytes allows for rounding to whole bytes.
	if more := space("60000") - space("0"); !(math.Abs(more-3e9) <= 10) {
		t.Errorf("the delay adds %g bytes, want 3e9", more)
	}
}
