package parse

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Each archive in testdata/frameworks holds realistic configuration files, and its last section
// holds the expected result. GOLDEN=update rewrites that section; check the changes against the
// framework's documentation.
func TestImportsFrameworkConfigFiles(t *testing.T) {
	t.Parallel()
	checkGoldenArchives(t, "frameworks", func(t *testing.T, file txtar.File) string {
		t.Helper()
		files := map[string]string{file.Name: string(file.Data)}
		if strings.HasPrefix(file.Name, "broker/") {
			return describeImport(t, "cluster: {brokers: 3, config: {file: "+file.Name+"}}\n", files)
		}
		return describeImport(
			t, "cluster: {brokers: 3}\nproducers: [{name: shop, topic: orders, rate: 10/s, record_size: 1 KiB, "+
				"config: {file: "+file.Name+"}}]\n", files,
		) +
			describeImport(
				t, "cluster: {brokers: 3}\nconsumers: [{group: billing, topics: [orders], processing: {time: 1 ms}, "+
					"config: {file: "+file.Name+"}}]\n", files,
			)
	})
}

// checkGoldenArchives compares the descriptions of the files in each txtar archive with the
// archive's last section.
func checkGoldenArchives(t *testing.T, folder string, describe func(*testing.T, txtar.File) string) {
	t.Helper()
	archives, err := filepath.Glob("testdata/" + folder + "/*.txtar")
	if err != nil || len(archives) == 0 {
		t.Fatal("there are none: ", err)
	}
	for _, path := range archives {
		t.Run(strings.TrimSuffix(filepath.Base(path), ".txtar"), func(t *testing.T) {
			t.Parallel()
			archive, err := txtar.ParseFile(path)
			if err != nil {
				t.Fatal(err)
			}
			last := &archive.Files[len(archive.Files)-1]
			var got strings.Builder
			for _, file := range archive.Files[:len(archive.Files)-1] {
				got.WriteString(file.Name + "\n" + describe(t, file))
			}
			last.Data = []byte(got.String())
			golden.File(t, path, string(txtar.Format(archive)))
		})
	}
}

// describeImport returns the settings and messages that result from importing a config file. It
// also checks that parsing again from the copy stored in the Spec gives the same scenario hash.
func describeImport(t *testing.T, config string, files map[string]string) string {
	t.Helper()
	source := "scenario: frameworks\nduration: 1 min\ntopics: [{name: orders, partitions: 4, " +
		"replication_factor: 3}]\n" + config
	s, problems := parseWithFiles(source, files)
	// A group needs members if its file does not determine them. If that does not help, keep the first problems.
	withMembers := strings.Replace(source, "processing:", "members: 2, processing:", 1)
	if len(problems) > 0 {
		if retried, remaining := parseWithFiles(withMembers, files); len(remaining) < len(problems) {
			source = withMembers
			s = retried
			problems = remaining
		}
	}
	var out strings.Builder
	for _, p := range problems {
		fmt.Fprintf(&out, "  error: %s\n", p.Message)
	}
	if len(problems) > 0 {
		return out.String()
	}
	printSettings := func(label string, settings []scenario.Setting) {
		out.WriteString("  " + label)
		for _, s := range settings {
			out.WriteString(" " + s.Name + "=" + s.Value)
		}
		out.WriteString("\n")
	}
	for i := range s.Producers {
		printSettings("producer", s.Producers[i].Settings)
	}
	for i := range s.Groups {
		g := &s.Groups[i]
		printSettings(fmt.Sprintf("consumer members=%d commit=%d", g.Members, g.Commit), g.Settings)
	}
	if len(s.Producers)+len(s.Groups) == 0 {
		printSettings("broker", s.Clusters[0].Settings)
	}
	for _, w := range s.Warnings {
		fmt.Fprintf(&out, "  %s%s\n", map[bool]string{true: "first: "}[w.Doubt], w.Message)
	}
	reparsed, problems := Scenario("again.yaml", []byte(source), Options{ReadFile: ReadFiles(s.Files)})
	if len(problems) > 0 || reparsed.SHA256 != s.SHA256 {
		t.Errorf("what is kept means something else: %v\n%+v", problems, s.Files)
	}
	return out.String()
}

func TestConcurrencyFromAPlaceholderDefaultIsReported(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	files := map[string]string{"app.properties": "spring.kafka.listener.concurrency=${THREADS:2}\n"}
	for keys, want := range map[string]bool{"": true, "concurrency: 2, ": false} {
		got := describeImport(t,
			"cluster: {brokers: 3}\nconsumers: [{group: billing, topics: [orders], processing: {time: 1 ms}, "+keys+
				"autoscaler: {kind: keda, max: 2}, config: {file: app.properties}}]\n", files)
		if strings.Contains(got, "${THREADS:2}") != want {
			t.Errorf("with %q, want a warning: %v; got\n%s", keys, want, got)
		}
		messages.Check(t, keys, got)
	}
}

func TestZonesNextToFromReplaceTheWarningAboutRacks(t *testing.T) {
	t.Parallel()
	files := map[string]string{
		"kafka.yaml": "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\n" +
			"spec: {kafka: {replicas: 3, rack: {topologyKey: zone}}}\n",
	}
	for keys, want := range map[string]bool{"": true, ", zones: 3": false} {
		s, problems := parseWithFiles(scenarioWithCluster("{from: kafka.yaml"+keys+"}"), files)
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		if hasWarningOfKind(s, diag.ZonesNotListed) != want {
			t.Errorf("with %q, want a warning: %v; got %q", keys, want, s.Warnings)
		}
		// describeImport checks that the stored file has the same meaning.
		describeImport(t, "cluster: {from: kafka.yaml"+keys+"}\n", files)
	}
}
