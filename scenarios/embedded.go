package scenarios

import (
	"embed"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// Default is the scenario that runs when none is named.
const Default = "leader-crash-acks-1"

//go:embed seeds services verify capacity autoscaling operations tenants durability
var embeddedFiles embed.FS

//go:embed starter.yaml
var starter []byte

// Starter is a commented scenario to begin one's own with.
func Starter() []byte { return slices.Clone(starter) }

// An EmbeddedScenario is a scenario file within the program.
type EmbeddedScenario struct {
	Name     string // of the file, without .yaml
	Folder   string // seeds, services, verify, capacity, autoscaling, operations, tenants or durability
	Question string // that it answers, one of Questions
	Source   []byte
}

// Description is what the scenario says of itself. It alone is read: a list of all scenarios is there at once.
func (e *EmbeddedScenario) Description() string {
	key := regexp.MustCompile(`(?m)^description:.*\n([ \t].*\n|\n)*`).Find(e.Source)
	if root, _ := yamltree.Read(key, false); root.Get("description") != nil {
		return strings.TrimSpace(root.Get("description").Text)
	}
	return ""
}

// embeddedFolders are the folders in the order in which they are listed.
func embeddedFolders() []string {
	return []string{"seeds", "services", "verify", "capacity", "autoscaling", "operations", "tenants", "durability"}
}

// Embedded is every scenario within the program, by folder, then by name.
func Embedded() []EmbeddedScenario {
	var all []EmbeddedScenario
	for _, folder := range embeddedFolders() {
		var inFolder []EmbeddedScenario
		files, err := embeddedFiles.ReadDir(folder)
		if err != nil {
			panic("scenarios: an embedded folder cannot be read: " + err.Error())
		}
		for _, f := range files {
			name, ok := strings.CutSuffix(f.Name(), ".yaml")
			if !ok {
				continue
			}
			source, err := embeddedFiles.ReadFile(path.Join(folder, f.Name()))
			if err != nil {
				panic("scenarios: an embedded file cannot be read: " + err.Error())
			}
			inFolder = append(inFolder, EmbeddedScenario{Name: name, Folder: folder, Question: questionOf(folder, source), Source: source})
		}
		// Files are sorted with their .yaml, before which a hyphen comes.
		slices.SortFunc(inFolder, func(a, b EmbeddedScenario) int { return strings.Compare(a.Name, b.Name) })
		all = append(all, inFolder...)
	}
	return all
}

// Suites are sets of scenarios of verify: short stands for all franz-go ones where time is
// short (a mechanism each, 35 s at most, one controller and at most three consumers beside
// three brokers), java has all whose clients are Java's, and all has everything.
func Suites() map[string][]string {
	suites := map[string][]string{"short": {
		"follower-kill-acks-all",
		"leader-kill-acks-all",
		"leader-frozen-15s",
		"sigterm-acks-all",
		"consumer-kill-cooperative",
	}}
	for _, e := range Embedded() {
		if e.Folder != "verify" {
			continue
		}
		suites["all"] = append(suites["all"], e.Name)
		if strings.HasPrefix(e.Name, "java-") {
			suites["java"] = append(suites["java"], e.Name)
		}
	}
	return suites
}

// Nearest is the name of the embedded scenario that somebody who wrote name is likely to mean; "" for
// none.
func Nearest(name string) string {
	var all []string
	for _, e := range Embedded() {
		all = append(all, e.Name)
	}
	return diag.Suggest(name, all)
}

// ByName finds an embedded scenario.
func ByName(name string) (EmbeddedScenario, bool) {
	for _, e := range Embedded() {
		if e.Name == name {
			return e, true
		}
	}
	return EmbeddedScenario{}, false
}
