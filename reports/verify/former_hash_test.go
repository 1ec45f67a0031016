package verify

import (
	"fmt"
	"testing"
	"testing/fstest"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// The hashes were computed by commit 3239631a, before the cloud profiles changed.
func TestMeasurementsMatchAfterCloudProfilesChanged(t *testing.T) {
	for hardware, hash := range map[string]string{
		"m7g.xlarge":                          "ce5315e032c4077599bd9fd587f10e916a788c7de7c328f138666f03754510b2",
		"m6i.2xlarge":                         "6571772be1b6ab61cbb56b0cf6bb875bfd1c4979c5beef058ecdb6240573383e",
		"{profile: i3en.2xlarge, speed: 1.3}": "cab0cc82bf60360631124d90552a35678d907473c0fc974e1232248f7742046f",
	} {
		read := func(overrides []scenario.Override) *scenario.Spec {
			spec, _ := parse.Scenario("s.yaml", []byte(`
scenario: s
duration: 1 s
runs: 1
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB, config: {security.protocol: SSL}}]
cluster: {brokers: 3, hardware: `+hardware+"}"), parse.Options{Overrides: overrides})
			return spec
		}
		var measured result.Set
		measured.SpecSHA256 = hash
		if _, found := MatchOverrides(&measured, nil, read); !found {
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
		read := func(overrides []scenario.Override) *scenario.Spec {
			spec, _ := parse.Scenario("s.yaml", []byte(`
scenario: s
duration: 1 s
runs: 1
topics: [{name: t, partitions: 1, replication_factor: 3`+c.topicKeys+`}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB}]
`+c.cluster), parse.Options{Overrides: overrides})
			return spec
		}
		var measured result.Set
		measured.SpecSHA256 = c.hash
		changes, found := MatchOverrides(&measured, nil, read)
		if !found || read(changes).Clusters[0].Version != scenario.V40 {
			t.Errorf("%s: found is %t with the overrides %v, want Kafka 4.0", c.cluster, found, changes)
		}
	}
}

// The hashes were computed before the defaults of these client versions and Azure's figure were corrected.
func TestMeasurementsMatchAfterClientDefaultsChanged(t *testing.T) {
	const source = `scenario: s
duration: 1 s
warmup: 0 s
runs: 1
topics: [{name: t, partitions: 1, replication_factor: 3}, {name: u, partitions: 1, replication_factor: 3}]
cluster: {brokers: 3, hardware: %s}
producers:
  - {name: p, topic: t, rate: 1/s, record_size: 1 KiB, %s}
  - {name: q, topic: t, rate: 1/s, record_size: 1 KiB, client: franz-go}
consumers: [{group: g, topics: [t], members: 1, processing: 1 ms, %s}]
`
	for _, c := range []struct{ hardware, producer, group, hash string }{
		{
			"Standard_D2s_v5", "client: java", "client: java",
			"e7b1039ff28daecfb3741c95b927be22fba09c46875c635f7d79f784f2efe608",
		},
		{
			"m5.large", "client: java, client_version: 2.0.1", "client: java, client_version: 3.1.0, forward: u",
			"485a5e347571b8f0bbfa24c767eea0df6b7ee04151e52c6e9a1729aa4bfa3e30",
		},
		{
			"m5.large",
			"client: java, client_version: 3.0.0, config: {acks: 1}",
			"client: librdkafka, client_version: 1.4.2",
			"81c6a52f7884254a2671802917b7a1c315b9a6ca6b6cea1a33fc9efd31580ff1",
		},
		{
			"m5.large", "client: librdkafka, client_version: 0.11.6", "client: librdkafka, client_version: 0.11.6",
			"e413eddaf9ce4d54b1ca2bf670a361a08fbd4c9724d0bc72e074313f3d96acd9",
		},
		{
			"m5.large", "client: kafkajs, client_version: 1.15.0", "client: java",
			"88cc0d0daf4fe1a512583b50641afaffb2d92e07adbd31487b7fd6faf5c6fd00",
		},
	} {
		read := func(overrides []scenario.Override) *scenario.Spec {
			spec, _ := parse.Scenario(
				"s.yaml",
				fmt.Appendf(nil, source, c.hardware, c.producer, c.group),
				parse.Options{Overrides: overrides},
			)
			return spec
		}
		var measured result.Set
		measured.SpecSHA256 = c.hash
		if _, found := MatchOverrides(&measured, nil, read); !found {
			t.Errorf("a measurement no longer matches its scenario: %+v", c)
		}
	}
}

// The hashes were computed before the version of librdkafka was taken from dependency files.
func TestMeasurementsMatchWithWrittenAndDetectedVersions(t *testing.T) {
	const source = `scenario: s
duration: 1 s
warmup: 0 s
runs: 1
topics: [{name: t, partitions: 1, replication_factor: 3}, {name: u, partitions: 1, replication_factor: 3}]
cluster: {brokers: 3}
producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB, %s}, {name: g, %s}]
consumers: [{group: g, topics: [t], members: 1, processing: 1 ms, forward: u, %s}]
`
	const (
		written   = "client: librdkafka, client_version: 1.4.2"
		detected  = "config: {file: app.properties}"
		inherited = "config: {linger.ms: 7}"
	)
	files := fstest.MapFS{
		"app.properties":   {Data: []byte("linger.ms=7\nfetch.min.bytes=2\n")},
		"requirements.txt": {Data: []byte("confluent-kafka==1.3.0\n")},
	}
	for _, c := range []struct{ producer, forwarder, group, hash string }{
		{written, inherited, detected, "e69b160568d370e2864a795058f834f15561fa52f4dd6ca1519c09a17ed56462"},
		{detected, inherited, written, "b5af65ca405639ffa9a454f915d0cf8db713215017e850b2d63d603b63b57382"},
		{detected, detected, written, "b5af65ca405639ffa9a454f915d0cf8db713215017e850b2d63d603b63b57382"},
		{detected, written, detected, "b982bc912ad7543d5d26bb7da3a763e26cff65bccb1859fc3d976804c72bfaf7"},
	} {
		read := func(overrides []scenario.Override) *scenario.Spec {
			text := fmt.Appendf(nil, source, c.producer, c.forwarder, c.group)
			spec, _ := parse.Scenario("s.yaml", text, parse.Options{Overrides: overrides, ReadFile: files.ReadFile})
			return spec
		}
		var measured result.Set
		measured.SpecSHA256 = c.hash
		if _, found := MatchOverrides(&measured, nil, read); !found {
			t.Errorf("a measurement no longer matches its scenario: %+v", c)
		}
	}
}
