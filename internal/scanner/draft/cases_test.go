package draft

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func readTestdata(name string) ([]byte, error) { return os.ReadFile(filepath.Join("testdata", name)) }

func generateFromTestdata(t *testing.T, name string, o Options) (*Draft, error) {
	t.Helper()
	var files []inventory.File
	err := fs.WalkDir(os.DirFS("testdata"), name, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		text, err := readTestdata(path)
		files = append(files, inventory.File{Path: path, Text: string(text)})
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return generateFromFiles(files, o)
}

func generateFromFiles(files []inventory.File, o Options) (*Draft, error) {
	o.Reference = func(path string) string { return path }
	o.ReadFile = func(name string) ([]byte, error) {
		return []byte(files[slices.IndexFunc(files, func(f inventory.File) bool { return f.Path == name })].Text), nil
	}
	return Generate(inventory.Read(files), o)
}

// checkSettings checks a space-separated list of PATH.NAME=VALUE. A value ends with ? if it must be
// a guess, and must not be one otherwise.
func checkSettings(t *testing.T, spec *scenario.Spec, want string) {
	t.Helper()
	var got []string
	for _, owner := range spec.EffectiveSettings() {
		for _, path := range owner.ComponentPaths {
			for _, e := range owner.Settings {
				row := path + "." + e.Name + "=" + e.Value
				if e.Guess.Path != "" {
					row += "?"
				}
				got = append(got, row)
			}
		}
	}
	for row := range strings.FieldsSeq(want) {
		name, _, _ := strings.Cut(row, "=")
		if !slices.Contains(got, row) {
			t.Errorf("want %s, got %q", row, slices.DeleteFunc(slices.Clone(got), func(other string) bool {
				return !strings.HasPrefix(other, name+"=")
			}))
		}
	}
}

func TestClusterFilesAreRead(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"01-msk.tf": "cluster.brokers=6 cluster.racks=2 topics.events.replication_factor=2 " +
			"topics.events.min.insync.replicas=2 topics.events.partitions=24",
		"02-compose-one-broker.yml": "cluster.brokers=1 cluster.controllers=1 topics.events.replication_factor=1 " +
			"topics.events.min.insync.replicas=1 topics.events.partitions=4",
		"03-default-rf-one.yaml": "cluster.brokers=3 cluster.controllers=0 topics.events.replication_factor=1 " +
			"topics.events.partitions=6",
		"05-configmap-broker.yaml": "cluster.brokers=5 topics.events.replication_factor=3 " +
			"cluster.min.insync.replicas=2 cluster.unclean.leader.election.enable=true",
		"06-bitnami-values.yaml": "cluster.brokers=5 cluster.controllers=3 cluster.min.insync.replicas=2 " +
			"cluster.unclean.leader.election.enable=true topics.parcels.partitions=20 " +
			"topics.parcels.replication_factor=2",
		"07-confluent.yaml": "cluster.brokers=6 cluster.controllers=3 cluster.racks=3? " +
			"cluster.min.insync.replicas=2? topics.parcels.partitions=24 topics.parcels.retention.ms=3600000",
		"10-compose-list.yml": "cluster.brokers=2 cluster.controllers=0 topics.events.replication_factor=2 " +
			"cluster.min.insync.replicas=2",
		"11-compose-anchors.yml": "cluster.brokers=3 cluster.controllers=0 cluster.min.insync.replicas=2 " +
			"topics.events.replication_factor=1",
		"13-folder": "cluster.brokers=7 cluster.controllers=3 cluster.min.insync.replicas=2 " +
			"topics.parcels.partitions=28 topics.parcels.replication_factor=3",
		"14-topics-describe.txt": "cluster.brokers=4? topics.parcels.partitions=2 " +
			"topics.parcels.replication_factor=3 topics.parcels.min.insync.replicas=2 " +
			"topics.parcels.retention.ms=3600000",
		"15-configs-describe.txt": "cluster.min.insync.replicas=2 cluster.replica.lag.time.max.ms=10000",
		"16-topics.tf": "cluster.brokers=3? topics.parcels.partitions=18 " +
			"topics.parcels.replication_factor=3 topics.parcels.min.insync.replicas=2",
		"17-ansible.yml": "topics.events.replication_factor=2 cluster.min.insync.replicas=2 " +
			"topics.events.partitions=6",
		"20-deployment.yaml":      "consumers.readers.members=12 producers.readers.acks=1",
		"22-compose-racks.yml":    "cluster.brokers=4 cluster.racks=2 cluster.min.insync.replicas=2",
		"29-umbrella-values.yaml": "cluster.brokers=3 cluster.controllers=0 topics.events.max.message.bytes=1048588",
		"strimzi.kafka.yaml":      "cluster.brokers=9 cluster.racks=3? producers.app.acks=all?",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d, err := generateFromTestdata(t, name, Options{})
			if err != nil {
				t.Fatal(err)
			}
			checkSettings(t, d.Spec, want)
		})
	}
}

func TestHardwareAndSourcesAreRead(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	d, err := generateFromTestdata(t, "01-msk.tf", Options{})
	if err != nil {
		t.Fatal(err)
	}
	h := d.Spec.Clusters[0].Brokers[0].Hardware
	if h.Disk != 500<<30 || h.Cores != 4 || !strings.Contains(d.Summary(), "01-msk.tf:13") {
		t.Errorf("got a disk of %d bytes, %d cores, and the summary %s", h.Disk, h.Cores, d.Summary())
	}
	messages.Check(t, "summary", d.Summary())
	if got := parseTestdata(t, "strimzi.yaml").Clusters[0].Brokers[0].Hardware.Disk; got != 2<<40 {
		t.Errorf("the volume of 2Ti is read as %d bytes", got)
	}
}

func TestEachClusterHasItsOwnConfiguration(t *testing.T) {
	t.Parallel()
	text, err := readTestdata("21-two-clusters.tf")
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"live":  "cluster.min.insync.replicas=2 cluster.unclean.leader.election.enable=false",
		"trial": "cluster.min.insync.replicas=1",
	} {
		found := inventory.Read([]inventory.File{{Path: "main.tf", Text: string(text)}})
		found.Clusters = slices.DeleteFunc(found.Clusters, func(c *inventory.Cluster) bool { return c.Name != name })
		d, err := Generate(found, Options{})
		if err != nil {
			t.Fatal(err)
		}
		checkSettings(t, d.Spec, want)
	}
}

func parseTestdata(t *testing.T, name string, assignments ...string) *scenario.Spec {
	t.Helper()
	var overrides []scenario.Override
	for _, assignment := range assignments {
		path, value, _ := strings.Cut(assignment, "=")
		overrides = append(overrides, scenario.Override{Path: path, Value: value})
	}
	source, err := readTestdata(name)
	if err != nil {
		t.Fatal(err)
	}
	spec, problems := parse.Scenario(name, source, parse.Options{Overrides: overrides, ReadFile: readTestdata})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	stored, problems := parse.Scenario(name, source, parse.Options{
		Overrides: overrides, ReadFile: parse.ReadFiles(spec.Files),
	})
	if len(problems) > 0 || stored.SHA256 != spec.SHA256 {
		t.Errorf("the files that are stored with a result give another scenario: %v", problems)
	}
	return spec
}

func TestConfigFileKeyReadsEveryFormat(t *testing.T) {
	t.Parallel()
	const producer, consumer, broker = "producers.app.config.file=", "consumers.readers.config.file=", "cluster.config.file="
	for assignments, want := range map[string]string{
		producer + "04-configmap-connect.yaml": "producers.app.acks=1 " +
			"producers.app.linger.ms=40 producers.app.enable.idempotence=false",
		consumer +
			"04-configmap-connect.yaml": "consumers.readers.session.timeout.ms=20000",
		broker + "05-configmap-broker.yaml": "cluster.min.insync.replicas=2 " +
			"cluster.unclean.leader.election.enable=true",
		producer + "08-appsettings.json": "producers.app.acks=1 " +
			"producers.app.linger.ms=20 producers.app.message.timeout.ms=4000",
		consumer +
			"08-appsettings.json": "consumers.readers.auto.offset.reset=earliest " +
			"consumers.readers.session.timeout.ms=12000",
		producer + "09-librdkafka.yaml": "producers.app.acks=1 " +
			"producers.app.retries=0 producers.app.linger.ms=800 producers.app.queue.buffering.max.kbytes=2048 " +
			"producers.app.message.timeout.ms=5000",
		producer + "12-spring-active-profile.yml": "producers.app.acks=1",
		broker + "17-ansible.yml":                 "cluster.min.insync.replicas=2",
		producer + "19-strimzi-connect.yaml": "producers.app.acks=1 " +
			"producers.app.enable.idempotence=false producers.app.max.in.flight.requests.per.connection=1",
		producer + "23-spring-not-prod.yml":                                      "producers.app.acks=1",
		producer + "23-spring-not-prod.yml producers.app.config.profile=staging": "producers.app.acks=all",
		producer + "24-compose-defaults.yml": "producers.app.acks=1 " +
			"producers.app.linger.ms=20",
		broker + "29-umbrella-values.yaml": "cluster.controllers=0 " +
			"topics.parcels.max.message.bytes=1048588",
	} {
		t.Run(assignments, func(t *testing.T) {
			t.Parallel()
			checkSettings(t, parseTestdata(t, "clients.yaml", strings.Fields(assignments)...), want)
		})
	}
}

func TestGroupNamesAreNotRestricted(t *testing.T) {
	t.Parallel()
	if got := parseTestdata(t, "28-odd-group.yaml").Groups[0].Name; got != "depot:readers" {
		t.Errorf("got %q", got)
	}
}
