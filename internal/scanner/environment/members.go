package environment

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/stage"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A member is a file with its label.
type member struct {
	inventory.File
	label
	isAboutKafka bool
	mayBeServer  bool // neither the path of this Compose file nor an address in it shows a laptop
	isServer     bool // see markServers
}

// entry returns the file on disk that stands for the member.
func (m *member) entry() string {
	if m.Rendering != nil {
		return m.Rendering.Entry
	}
	return m.Path
}

// base returns what the member is a variant of, or "".
func (m *member) base() string {
	if m.Rendering != nil {
		return m.Rendering.Base
	}
	return m.Module
}

func roleOf(name string) role {
	switch {
	case path.Ext(name) == ".tfvars":
		return variantFile
	case inventory.IsSourceFile(name):
		return sourceFile
	}
	return settingsFile
}

// labelFiles labels each file by its path, by its content, and by how it differs from other variants.
func (b *labeller) labelFiles(files []inventory.File) []*member {
	members := make([]*member, len(files))
	for i, f := range files {
		m := &member{File: f}
		m.isAboutKafka = f.Code != nil || concernsKafka(f.Path+"\n") || concernsKafka(f.Text) || m.installsKafkaChart()
		m.IsNamed = m.IsNamed || slices.Contains(b.roots, m.entry())
		switch {
		case m.IsNamed:
		case f.Code != nil:
			m.label = b.label(f.Path, sourceFile)
		case f.Rendering != nil:
			m.label = b.labelRendering(f.Rendering)
		case inventory.IsAnsibleInventory(f) && b.label(f.Path, variantFile).hasStage:
			m.label = b.label(f.Path, variantFile)
		case configfile.IsFrameworkFile(f.Path):
			// A profile adds to the other files of its application, and does not replace any.
			m.label = b.label(f.Path, settingsFile)
			if m.label.path == f.Path {
				profile, _ := configfile.ProfileOfFile(f.Path)
				m.label = labelName(profile, f.Path, false)
			}
		default:
			m.label = b.label(f.Path, roleOf(f.Path))
		}
		members[i] = m
	}
	assignModules(members)
	labelTools(members)
	labelLaptopFiles(members)
	labelUnusedFiles(members)
	labelUncalledModules(members)
	separateVariants(members)
	b.labelByInstallers(members)
	return slices.Concat(members, findWorkspaces(members))
}

func concernsKafka(text string) bool { return clue.ConcernsKafka(text) || len(clue.Settings(text)) > 0 }

func isKafkaSetting(p inventory.Property) bool { return concernsKafka(p.Name + "=" + p.Value) }

func (m *member) installsKafkaChart() bool {
	return slices.ContainsFunc(m.RemoteCharts, func(c inventory.RemoteChart) bool {
		return clue.NamesKafka(c.Name) || c.Values.Get("kafka") != nil
	})
}

var kafkaConfigurationRegex = regex.Lazy(
	`KAFKA_|(?i:bootstrap|brokers|kafka[._-]\w+ *[=:])|kafka"?: *[\n{]|kind: Kafka`,
)

// configuresKafka reports whether a variant seems to define a cluster, a topic or a client. An operator's
// subscription or a namespace called kafka does not.
func (m *member) configuresKafka() bool {
	return m.isAboutKafka && (m.Rendering == nil || m.installsKafkaChart() || clue.MayDecideDurability(m.Text) ||
		kafkaConfigurationRegex().MatchString(m.Text))
}

// labelRendering returns the label of a rendering's entry, or else of its other names, or else of the
// values file or overlay that the entry refers to.
func (b *labeller) labelRendering(r *inventory.Rendering) label {
	l := b.label(r.Entry, variantFile)
	others := lists.Map(r.Names, func(name string) label { return labelName(name, r.Entry, true) })
	for _, name := range slices.Backward(r.Inputs) {
		base := path.Base(name)
		if strings.Contains(base, "values") || strings.HasPrefix(base, "kustomization.") {
			others = append(others, b.label(name, variantFile))
		}
	}
	// A variant for production may build on one for another stage, or on an example.
	i := slices.IndexFunc(others, func(other label) bool { return other.hasStage && other.kind == Production })
	if i < 0 {
		i = slices.IndexFunc(others, func(other label) bool { return other.hasStage && other.isVariant })
	}
	switch {
	case l.hasStage || i < 0:
		return l
	case l.isShared():
		return others[i]
	}
	l.kind = others[i].kind
	l.hasStage = true
	l.doubt = others[i].doubt
	l.add(strings.Split(others[i].name, "-")...)
	return l
}

var variableBlockRegex = regex.Lazy(`(?m)^variable\s+"?([\w-]+)`)

// assignModules finds the Terraform module of each tfvars file: the one in its folder, or else the one that
// declares most of its variables, or of those the nearest.
func assignModules(members []*member) {
	declared := map[string]map[string]bool{}
	isAboutKafka := map[string]bool{}
	for _, m := range members {
		folder := path.Dir(m.Path)
		if path.Ext(m.Path) == ".tf" {
			if declared[folder] == nil {
				declared[folder] = map[string]bool{}
			}
			for _, name := range namesIn(m.Text, variableBlockRegex) {
				declared[folder][name] = true
			}
			isAboutKafka[folder] = isAboutKafka[folder] || m.isAboutKafka
		}
	}
	folders := slices.Sorted(maps.Keys(declared))
	for _, m := range members {
		switch name := path.Base(m.Path); {
		case path.Ext(name) != ".tfvars":
		case declared[path.Dir(m.Path)] == nil:
			m.Module = bestModule(m.Path, namesIn(m.Text, assignmentRegex), folders, declared)
		case name != "terraform.tfvars" && !strings.HasSuffix(name, ".auto.tfvars"): // Terraform always reads these.
			m.Module = path.Dir(m.Path)
		}
		m.isAboutKafka = m.isAboutKafka || isAboutKafka[m.Module]
	}
}

// assignmentRegex matches the name of a variable in a tfvars file.
var assignmentRegex = regex.Lazy(`(?m)^([\w-]+)\s*=`)

// namesIn returns the distinct texts that the first group of a pattern matches.
func namesIn(text string, pattern regex.Pattern) (names []string) {
	names = lists.Map(pattern().FindAllStringSubmatch(text, -1), func(parts []string) string { return parts[1] })
	slices.Sort(names)
	return slices.Compact(names)
}

func bestModule(file string, variables, folders []string, declared map[string]map[string]bool) (best string) {
	var bestScore []int
	for _, folder := range folders {
		count := len(without(variables, func(name string) bool { return !declared[folder][name] }))
		score := []int{count, clue.Nearness(folder, file), -len(folder)}
		if 2*count > len(variables) && slices.Compare(score, bestScore) > 0 {
			best = folder
			bestScore = score
		}
	}
	return best
}

// separateVariants gives different labels to the variants of one chart, kustomization or module that cannot be
// deployed together, because they define mostly the same resources or variables. Others are different services.
func separateVariants(members []*member) {
	siblings := map[string][]*member{}
	for _, m := range members {
		if m.base() != "" && !m.isLooseDevelopment() && m.configuresKafka() {
			siblings[m.key()+m.base()] = append(siblings[m.key()+m.base()], m)
		}
	}
	for _, all := range siblings { // order: each member is in one list
		names := make([][]string, len(all))
		count := map[string]int{}
		for i, m := range all {
			names[i] = m.definedNames()
			for _, name := range names[i] {
				count[name]++
			}
		}
		var rivals []*member
		for i, m := range all {
			repeated := without(names[i], func(name string) bool { return count[name] == 1 })
			if 2*len(repeated) > len(names[i]) {
				rivals = append(rivals, m)
			}
		}
		qualifyByDifference(rivals)
	}
}

var resourceNameRegex = regex.Lazy(`(?m)^  name: *(\S+)`)

// definedNames returns the names of a variant's resources or variables.
func (m *member) definedNames() []string {
	if m.Rendering == nil {
		return namesIn(m.Text, assignmentRegex)
	}
	names := namesIn(m.Text, resourceNameRegex)
	for _, chart := range m.RemoteCharts {
		names = append(names, chart.ReleaseName+"/"+chart.Name)
	}
	return names
}

// qualifyByDifference adds to each label the words that its variant does not share with all others.
func qualifyByDifference(variants []*member) {
	words := make([][]string, len(variants))
	count := map[string]int{}
	for i, m := range variants {
		names := []string{strings.TrimSuffix(m.entry(), path.Ext(m.entry()))}
		if m.Rendering != nil {
			names = append(names, m.Rendering.Names...)
		}
		for _, word := range stage.Words(strings.Join(names, " ")) {
			if !slices.Contains(words[i], word) {
				words[i] = append(words[i], word)
				count[word]++
			}
		}
	}
	for i, m := range variants {
		own := slices.DeleteFunc(words[i], func(word string) bool {
			return count[word] == len(variants) || isStage(word) || isCommonName(word) || word == "chart"
		})
		if len(own) > 0 && !m.isDefaultVariant() {
			m.qualify(m.entry(), own)
		}
	}
}

// isDefaultVariant reports whether the member is a chart with its own values, or a kustomization without an overlay.
func (m *member) isDefaultVariant() bool {
	folder := path.Dir(m.entry())
	return (folder == m.base() || m.entry() == m.base()) &&
		slices.Contains([]string{"values", "Chart", "kustomization"}, clue.Stem(m.entry()))
}

// selectMembers returns the files of an environment. A file gives way to an alternative with a narrower label.
func selectMembers(environment *label, all []*member) []*member {
	members := without(all, func(m *member) bool { return !environment.includes(&m.label) })
	if environment.isLooseDevelopment() {
		members = withoutUnusedTools(members)
	}
	slotsOf := func(m *member) (slots []string) {
		if m.slot != "" {
			slots = append(slots, m.slot)
		}
		if m.Rendering != nil && m.Rendering.Base != "" {
			slots = append(slots, "base "+m.Rendering.Base)
		}
		if m.Workspace != nil {
			slots = append(slots, "workspace "+m.Module)
		}
		return slots
	}
	narrowest := map[string]*label{}
	for _, m := range members {
		for _, slot := range slotsOf(m) {
			if narrowest[slot] == nil || m.isNarrowerThan(narrowest[slot]) {
				narrowest[slot] = &m.label
			}
		}
	}
	return slices.DeleteFunc(members, func(m *member) bool {
		return slices.ContainsFunc(slotsOf(m), func(slot string) bool {
			return narrowest[slot].isNarrowerThan(&m.label) && (slot != m.slot || narrowest[slot].path != m.label.path)
		})
	})
}

// withoutUnusedTools removes the shared files of Terraform or Kubernetes unless the environment has such files of its
// own. A laptop runs the applications, but not what deploys them.
func withoutUnusedTools(members []*member) []*member {
	toolOf := func(m *member) string {
		switch extension := path.Ext(m.Path); {
		case inventory.IsTerraformFile(m.Path):
			return "Terraform"
		case m.Rendering != nil ||
			((extension == ".yaml" || extension == ".yml") && strings.Contains(m.Text, "apiVersion:")):
			return "Kubernetes"
		}
		return ""
	}
	isUsed := map[string]bool{"": true}
	for _, m := range members {
		if !m.isShared() && m.isAboutKafka {
			isUsed[toolOf(m)] = true
		}
	}
	return slices.DeleteFunc(members, func(m *member) bool { return m.isShared() && !isUsed[toolOf(m)] })
}
