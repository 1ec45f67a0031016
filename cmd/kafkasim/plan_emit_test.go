package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/formats/platform"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A deployment is the version and the settings of a cluster with one topic.
type deployment struct {
	version       string
	broker, topic map[string]string
}

// generateDeployment returns random settings, some of which each platform rejects. Any combination is valid.
func generateDeployment(random *builder.Builder) deployment {
	pick := func(list string) map[string]string {
		picked := map[string]string{}
		for pair := range strings.FieldsSeq(list) {
			name, values, _ := strings.Cut(pair, "=")
			if random.IntN(3) == 0 {
				picked[name] = random.Pick(strings.Split(values, "|")...)
			}
		}
		return picked
	}
	return deployment{
		version: builder.Pick(random, scenario.Versions...).String(),
		broker: pick(
			`auto.create.topics.enable=true broker.session.timeout.ms=12000 group.min.session.timeout.ms=3000 log.retention.hours=12|96
			log.roll.hours=6 log.segment.bytes=268435456 log.segment.delete.delay.ms=1000 message.max.bytes=2000000 min.insync.replicas=1|2
			num.io.threads=12 num.network.threads=6 num.replica.fetchers=4 replica.fetch.max.bytes=4000000 replica.fetch.wait.max.ms=400
			replica.lag.time.max.ms=5000|20000|60000 security.inter.broker.protocol=PLAINTEXT|SSL ssl.keystore.password=hunter2
			unclean.leader.election.enable=true log.dirs=/data leader.imbalance.per.broker.percentage=5 metric.reporters=com.example.Reporter`,
		),
		topic: pick(
			`flush.ms=60000 max.compaction.lag.ms=3600000 max.message.bytes=3000000 message.timestamp.type=LogAppendTime
			min.insync.replicas=1|2 retention.ms=43200000|432000000 segment.bytes=536870912 segment.ms=3600000 unclean.leader.election.enable=false`,
		),
	}
}

// readDeployment returns the version and the settings in the files of --emit.
func readDeployment(t *testing.T, dir, format string) (d deployment) {
	t.Helper()
	if format == emitStrimzi {
		var cluster, topic struct {
			Spec struct {
				Kafka struct {
					Version string
					Config  map[string]string
				}
				Config map[string]string
			}
		}
		for name, into := range map[string]any{"kafka.yaml": &cluster, "topics.yaml": &topic} {
			if err := yaml.Unmarshal([]byte(mustReadFile(t, filepath.Join(dir, name))), into); err != nil {
				t.Fatal(err)
			}
		}
		return deployment{cluster.Spec.Kafka.Version, cluster.Spec.Kafka.Config, topic.Spec.Config}
	}
	find := func(file, pattern string) map[string]string {
		found := map[string]string{}
		for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(mustReadFile(t,
			filepath.Join(dir, file)), -1) {
			found[match[1]] = match[2]
		}
		return found
	}
	return deployment{
		find("main.tf", `(default) += "(.*)"`)["default"],
		find("main.tf", `(?m)^    ([a-z.]+)=(.*)`),
		find("topics.tf", `(?m)^    "(.*)" += "(.*)"`),
	}
}

// checkEmittedSettings checks that the emitted settings are allowed, that they include
// the simulated ones, and that each written setting is either kept or named in the notes.
func checkEmittedSettings(
	t *testing.T,
	rules *platform.Rules,
	written, emitted map[string]string,
	simulated []scenario.Setting,
	notes string,
) {
	t.Helper()
	for name, value := range emitted {
		r := rules.Ranges[name]
		n, _ := strconv.ParseInt(value, 10, 64)
		if !rules.IsConfigurable(name) || (r != (platform.Range{}) && (n < r.Min || (r.Max > 0 && n > r.Max))) {
			t.Errorf("%s=%s is not allowed", name, value)
		}
	}
	for _, s := range simulated {
		if rules.IsConfigurable(s.Name) && s.DefaultSource == "" && emitted[s.Name] != s.Value {
			t.Errorf("%s is simulated as %s, but emitted as %q", s.Name, s.Value, emitted[s.Name])
		}
	}
	for name, value := range written {
		s, _ := kafkaconfig.FindSetting(simulated, name)
		isConverted := strings.HasSuffix(name, ".hours") && emitted[strings.TrimSuffix(name, "hours")+"ms"] != ""
		if s.Value != value && !isConverted && !strings.Contains(notes, name) &&
			(name != "retention.ms" || !strings.Contains(notes, "raises the retention")) {
			t.Errorf("%s=%s is silently lost", name, value)
		}
	}
}

func TestGeneratedPlansEmitOnlyWhatThePlatformAcceptsAndWhatWasSimulated(t *testing.T) {
	t.Parallel()
	targets := [][3]string{
		{"msk", "msk", emitTerraform},
		{"msk-express", "msk-express", emitTerraform},
		{"gcp", platform.Strimzi, emitStrimzi},
	}
	for _, seed := range effort.Seeds(t, effort.Counts{Quick: 6, Long: 9}) {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			random := builder.New(uint64(seed), "emit", "settings")
			dir := t.TempDir()
			target := targets[seed%len(targets)]
			written := generateDeployment(random)
			rules := platform.BuiltIn(target[1])
			path := filepath.Join(dir, "mine.yaml")
			broker, _ := json.Marshal(written.broker)
			topic, _ := json.Marshal(written.topic)
			source := fmt.Sprintf("scenario: mine\nduration: 24 h\ncluster: {kafka: %q, brokers: 3, racks: 3, "+
				"controllers: 3, config: %s}\n"+
				"topics: [{name: events, partitions: 24, replication_factor: 3, config: %s}]\n"+
				"producers: [{name: app, topic: events, rate: %d MB/s, record_size: 1 KiB}]\n",
				written.version, broker, topic, 1+random.IntN(200))
			if err := os.WriteFile(path, []byte(source), 0o600); err != nil {
				t.Fatal(err)
			}
			t.Log(source)
			var spec *scenario.Spec
			flags := []string{"", "--local-retention 4h", "--optimize"}[random.IntN(3)] + " --provider " + target[0] +
				" --emit " + target[2]
			got := mustPlan(t, func(ctx context.Context, s *scenario.Spec, o models.Options) (*result.Set, error) {
				if spec == nil { // The best plan is simulated first.
					spec = s
				}
				return simulatorOverloadedBelow(0)(ctx, s, o)
			}, flags, "--out", dir, path)
			checkDeployment(t, rules, written, readDeployment(t, dir, target[2]), spec, &got)
		})
	}
}

func checkDeployment(
	t *testing.T,
	rules *platform.Platform,
	written, emitted deployment,
	spec *scenario.Spec,
	got *planpage.RecommendationJSON,
) {
	t.Helper()
	c := &spec.Clusters[0]
	topic := &spec.Topics[0]
	notes := strings.Join(got.PlatformNotes, "\n")
	version := c.Version.String()
	if emitted.version == "" || emitted.version != rules.Versions[version] ||
		(version != written.version && !strings.Contains(notes, version)) {
		t.Errorf("%s is simulated and %q is emitted, with the notes %q", version, emitted.version, notes)
	}
	checkEmittedSettings(t, &rules.Broker, written.broker, emitted.broker, slices.Concat(c.Settings, c.OtherSettings),
		notes)
	checkEmittedSettings(t, &rules.Topic, written.topic, emitted.topic,
		slices.Concat(topic.Settings, topic.OtherSettings), notes)
	if topic.Config.IsTiered() &&
		(!rules.HasTieredStorage() || topic.Config.RetentionTime < rules.MinTieredRetention()) {
		t.Errorf("a tiered topic is kept for %v", topic.Config.RetentionTime)
	}
	if text := fmt.Sprint(emitted, notes); strings.Contains(text, "hunter2") {
		t.Errorf("a password is copied: %s", text)
	}
	// Brokers that start from the platform's defaults and the emitted settings must be the simulated ones.
	deployed := rules.DefaultSettings(c.Brokers[0].Hardware.Cores, c.Config.Tiered.Enabled)
	maps.Copy(deployed, emitted.broker)
	for _, s := range c.Settings {
		isStandIn := s.Name == "num.replica.fetchers" && !rules.Broker.Accepts(s.Name)
		isField := rules.Broker.Accepts(s.Name) && !rules.Broker.IsConfigurable(s.Name)
		if deployed[s.Name] != s.Value && s.DefaultSource == "" && !isStandIn && !isField {
			t.Errorf("%s is simulated as %s, but deployed as %q", s.Name, s.Value, deployed[s.Name])
		}
	}
	for name := range rules.DefaultSettings(0, c.Config.Tiered.Enabled) {
		if !kafkaconfig.HasSetting(c.Settings, name) {
			t.Errorf("the default of %s is not simulated", name)
		}
	}
}

func TestTieredStorageOnMSKIsPricedForAtLeastThreeDays(t *testing.T) {
	t.Parallel()
	const flags = "--no-proof --in 100MB/s --provider msk --optimize --retention "
	one := mustPlan(t, nil, flags+"1d")
	three := mustPlan(t, nil, flags+"3d")
	four := mustPlan(t, nil, flags+"4d")
	a := one.Plans[0].MonthlyPrice
	b := three.Plans[0].MonthlyPrice
	c := four.Plans[0].MonthlyPrice
	if math.Round(a) != math.Round(b) || !(c > b) {
		t.Errorf("1, 3 and 4 days cost %.0f, %.0f and %.0f", a, b, c)
	}
	if len(one.PlatformNotes) != 1 || len(three.PlatformNotes) != 0 {
		t.Errorf("the notes are %q for 1 day and %q for 3 days", one.PlatformNotes, three.PlatformNotes)
	}
}
