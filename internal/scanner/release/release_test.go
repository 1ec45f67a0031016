package release

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// TestFind runs the files in testdata. The input of the command "find" is a set of files in txtar format. Its
// output is each release with what the inventory reads from its remote charts, and then the clusters in the
// files that no release has used. The file "output" stands for the text that rendering a release gives.
func TestFind(t *testing.T) {
	t.Parallel()
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		t.Helper()
		datadriven.RunTest(t, path, func(_ *testing.T, d *datadriven.TestData) string { return describe(d.Input) })
	})
}

// FuzzFind checks that no set of files crashes the search or the import of its results.
func FuzzFind(f *testing.F) {
	for _, name := range []string{"charts", "skipped", "tools", "variants"} {
		archive, err := txtar.ParseFile("testdata/" + name)
		if err != nil {
			f.Fatal(err)
		}
		for _, section := range strings.Split(string(txtar.Format(archive)), "\nfind\n")[1:] {
			input, _, _ := strings.Cut(section, "\n----\n")
			f.Add(input)
		}
	}
	f.Fuzz(func(_ *testing.T, archive string) {
		if !strings.Contains(archive, "-- --") { // txtar.Parse panics on that line.
			describe(archive)
		}
	})
}

func describe(archive string) string {
	texts := map[string]string{}
	var names []string
	var manifests []inventory.File
	for _, f := range txtar.Parse([]byte(archive)).Files {
		texts[f.Name] = string(f.Data)
		names = append(names, f.Name)
		manifests = append(manifests, inventory.File{Path: f.Name, Text: string(f.Data)})
	}
	var out strings.Builder
	releases, notes := Find(NewFileSet(names, func(name string) (string, error) { return texts[name], nil }), manifests,
		func(Template, *yamltree.Node) (*TemplateOutput, error) {
			return nil, errors.New("templates are tested with the renderer")
		})
	for i := range releases {
		r := &releases[i]
		fmt.Fprintf(&out, "%s release %s %v from %s\n  inputs: %s\n",
			r.Tool, r.Name, r.Names, r.Entry, strings.Join(r.Inputs, " "))
		if r.Chart != "" {
			fmt.Fprintf(&out, "  renders %s %v\n", r.Chart, r.LinkedCharts)
			for _, layer := range r.Layers {
				for _, p := range configfile.Flatten(layer.Values) {
					fmt.Fprintf(&out, "    with %s=%s (%s)\n", p.Name, p.Value, p.Location)
				}
			}
		}
		r.Inputs = append(r.Inputs, "output")
		printInventory(&out, inventory.File{
			Path: "rendered.yaml", Text: texts["output"], Rendering: &r.Rendering, RemoteCharts: r.RemoteCharts,
		})
		for _, name := range r.Inputs {
			delete(texts, name)
		}
	}
	for _, f := range manifests {
		if _, isLeft := texts[f.Path]; isLeft {
			fmt.Fprintf(&out, "unused %s\n", f.Path)
			printInventory(&out, f)
		}
	}
	for _, n := range notes {
		if n.IsUnread && !n.AffectsDurability {
			out.WriteString("harmless: ")
		}
		fmt.Fprintf(&out, "%s\n", n)
	}
	return out.String()
}

func printInventory(out *strings.Builder, f inventory.File) {
	value := func(name string, p inventory.Property) {
		if p.Value != "" {
			fmt.Fprintf(out, "    %s=%s (%s)\n", name, p.Value, p.Location)
		}
	}
	found := inventory.Read([]inventory.File{f})
	for _, c := range found.Clusters {
		fmt.Fprintf(out, "  cluster %s\n", c.Name)
		value("kafka", c.Version)
		value("brokers", c.Brokers)
		value("controllers", c.Controllers)
		value("persistence", c.EphemeralStorage)
		for _, p := range c.Settings {
			value(p.Name, p)
		}
		for _, name := range []string{"brokers", "controllers", "min.insync.replicas"} {
			value("key for "+name, c.ChartKeys[name])
		}
		for _, s := range c.Ineffective {
			fmt.Fprintf(out, "    %s (%s) has no effect, because %s; use %s\n",
				s.Name, s.Location, s.Reason, s.Replacement)
		}
	}
	for _, topic := range found.Topics {
		fmt.Fprintf(out, "  topic %s\n", topic.Name)
		value("replicas", topic.ReplicationFactor)
		for _, p := range topic.Settings {
			value(p.Name, p)
		}
	}
	for _, a := range found.Applications {
		for _, p := range a.Properties {
			if strings.HasSuffix(p.Name, "acks") {
				value(a.Name+" has "+p.Name, p)
			}
		}
	}
	for _, n := range found.Notes {
		if n.AffectsDurability {
			fmt.Fprintf(out, "  %s\n", n)
		}
	}
}

func TestScriptForDevelopmentKeepsTheDefaultsOfItsChart(t *testing.T) {
	t.Parallel()
	for values, want := range map[string]bool{"values-dev.yaml": true, "values-eu.yaml": false} {
		got := describe(fmt.Sprintf(`-- shop/Chart.yaml --
name: shop
dependencies: [{name: kafka, version: 26.0.0, repository: "https://charts.bitnami.com/bitnami"}]
-- shop/templates/app.yaml --
kind: Deployment
-- shop/values.yaml --
kafka: {controller: {replicaCount: 1}}
-- shop/%[1]s --
kafka: {controller: {replicaCount: 2}}
-- install.sh --
helm install shop ./shop -f shop/%[1]s
`, values))
		if strings.Contains(got, "brokers=1") != want || strings.Count(got, "brokers=2") != 1 {
			t.Errorf("with %s, the presence of the defaults must be %t in\n%s", values, want, got)
		}
	}
}
