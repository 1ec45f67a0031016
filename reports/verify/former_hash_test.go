package verify

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// The hashes were computed by commit 3239631a, before the cloud profiles changed.
func TestMeasurementsMatchAfterCloudProfilesChanged(t *testing.T) {
	for hardware, hash := range map[string]string{
		"m7g.xlarge":                          "ce5315e032c4077599bd9fd587f10e916a788c7de7c328f138666f03754510b2",
		"m6i.2xlarge":                         "6571772be1b6ab61cbb56b0cf6bb875bfd1c4979c5beef058ecdb6240573383e",
		"{profile: i3en.2xlarge, speed: 1.3}": "cab0cc82bf60360631124d90552a35678d907473c0fc974e1232248f7742046f",
	} {
		parse := func(overrides []scenario.Override) *scenario.Spec {
			spec, _ := scenarios.Parse("s.yaml", []byte(`
scenario: s
duration: 1 s
runs: 1
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB, config: {security.protocol: SSL}}]
cluster: {brokers: 3, hardware: `+hardware+"}"), overrides)
			return spec
		}
		var measured result.Set
		measured.SpecSHA256 = hash
		if _, found := MatchOverrides(&measured, nil, parse); !found {
			t.Errorf("a measurement with hardware %s no longer matches its scenario", hardware)
		}
	}
}

// The hashes were computed by commit fe3d8a6, which measured and simulated Kafka 3.x as 4.0.
func TestKafka3MeasurementOfEarlierReleaseMatchesAsKafka40(t *testing.T) {
	for _, c := range []struct{ cluster, topicKeys, hash string }{
		{`cluster: {brokers: 3, kafka: "3.9"}`, "", "1170b358205b11b8d600afdbed1fda0df9fe98e16fd29ffaa09abd7d829ead97"},
		{
			`cluster: {brokers: 3, config: {zookeeper.connect: "z:2181"}}`,
			"",
			"250961c73f7dff3fa00c06f11b106ef9973d832f5ef4ae77201d076b73217737",
		},
		{
			`clusters: {eu: {brokers: 3, kafka: "3.8"}, us: {brokers: 3}}`,
			", cluster: eu",
			"2004efd822f68fff9d7e3639e5c3d7e123a988bb81d11d7e34dcbf42e9866cf6",
		},
	} {
		parse := func(overrides []scenario.Override) *scenario.Spec {
			spec, _ := scenarios.Parse("s.yaml", []byte(`
scenario: s
duration: 1 s
runs: 1
topics: [{name: t, partitions: 1, replication_factor: 3`+c.topicKeys+`}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB}]
`+c.cluster), overrides)
			return spec
		}
		var measured result.Set
		measured.SpecSHA256 = c.hash
		changes, found := MatchOverrides(&measured, nil, parse)
		if !found || parse(changes).Clusters[0].Version != scenario.V40 {
			t.Errorf("%s: found is %t with the overrides %v, want Kafka 4.0", c.cluster, found, changes)
		}
	}
}
