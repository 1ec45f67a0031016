package release

import (
	"cmp"
	"errors"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/stage"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file finds the releases that no deployment tool defines: a chart with each values file that
// belongs to it.

const helmTool = "Helm"

// The share of a file's keys that a chart must have for the file to count as its values. The limits are
// loose because values.yaml often leaves out optional keys.
const (
	minShareIfNamed = 0.3 // if the path of the file has the chart's name, or the file is in its folder
	minShare        = 0.7
)

func (s *search) findVariants() {
	charts := slices.DeleteFunc(slices.Clone(s.chartList), func(c *chart) bool {
		return c.metadata.Get("type").HasText("library")
	})
	variants := map[*chart][]string{}
	loose := map[string][]string{}
	hasSections := map[string]bool{}
	for _, name := range s.names {
		values := s.readCandidate(name)
		if values == nil {
			continue
		}
		owners := s.ownersOf(name, values, charts)
		if len(owners) == 0 {
			owners = s.sectionOwnersOf(values, charts)
			hasSections[name] = len(owners) > 0
		}
		for _, c := range owners {
			variants[c] = append(variants[c], name)
		}
		if len(owners) == 0 && hasAnyWord(path.Base(name), "values") {
			loose[path.Dir(name)] = append(loose[path.Dir(name)], name)
		}
	}
	for _, c := range charts {
		s.addVariants(c, variants[c], hasSections)
	}
	for _, folder := range slices.Sorted(maps.Keys(loose)) {
		s.findLooseVariants(folder, loose[folder])
	}
}

// addVariants adds a chart with each of its values files, and with its defaults unless a deployment overrides them.
func (s *search) addVariants(c *chart, names []string, hasSections map[string]bool) {
	key, environments := s.findEnvironmentKey(c, names)
	needsEnvironment := key != "" && c.values.TextAt(strings.Split(key, ".")...) == ""
	isDeployed := s.isUsed[c.folder] || c.isDependency || needsEnvironment ||
		slices.ContainsFunc(names, func(name string) bool {
			return stage.IsProduction(ownPart(name, c.folder)) ||
				(hasSections[name] && !stage.IsNonProduction(ownPart(name, c.folder)))
		})
	if isDeployed { // The files in ci only test the chart.
		names = slices.DeleteFunc(names, func(name string) bool { return path.Dir(name) == path.Join(c.folder, "ci") })
	} else {
		s.addVariant(c, c.folder, nil, nil)
	}
	for _, files := range stacksOf(names, environments) {
		s.addVariant(c, c.folder, files, hasSections)
	}
}

// findLooseVariants adds the files that override a values.yaml whose chart is unknown. The inventory reads
// any other values file by itself.
func (s *search) findLooseVariants(folder string, names []string) {
	for _, files := range stacksOf(names, nil) {
		if len(files) > 1 || (len(names) > 1 && isCommonLayer(files[0])) {
			s.addVariant(nil, folder, files, nil)
		}
	}
}

// stacksOf returns the list of values files of each variant. Files such as common.yaml lie beneath the others in
// their folder. They are also deployed alone, unless one of the others is for production. environments holds the
// files that are known not to be such layers.
func stacksOf(names, environments []string) (stacks [][]string) {
	isLayer := func(name string) bool { return isCommonLayer(name) && !slices.Contains(environments, name) }
	for _, name := range names {
		siblings := slices.DeleteFunc(slices.Clone(names), func(other string) bool {
			return path.Dir(other) != path.Dir(name)
		})
		common := slices.DeleteFunc(slices.Clone(siblings), func(other string) bool { return !isLayer(other) })
		// A longer name is more specific.
		slices.SortStableFunc(common, func(a, b string) int { return len(wordsOf(a)) - len(wordsOf(b)) })
		switch {
		case !isLayer(name):
			stacks = append(stacks, append(common, name))
		case name == common[0] &&
			!slices.ContainsFunc(siblings, func(other string) bool { return stage.IsProduction(path.Base(other)) }):
			stacks = append(stacks, common)
		}
	}
	return stacks
}

func isCommonLayer(name string) bool {
	stem := clue.Stem(name)
	isGeneric := !slices.ContainsFunc(wordsOf(stem), func(word string) bool {
		return !slices.Contains([]string{"values", "global", "resource", "resources"}, word)
	})
	_, hasStage := stage.OfName(stem)
	return (isGeneric && !strings.ContainsAny(stem, "0123456789")) ||
		(hasAnyWord(stem, "common", "base", "shared") && !hasStage)
}

// ownPart returns a path without the folders that it shares with another one. Their names show nothing about it.
func ownPart(name, other string) string {
	return path.Join(strings.Split(name, "/")[clue.Nearness(name, other):]...)
}

// addVariant adds the release of a chart, which is nil if it is unknown, with a list of values files. Those
// with sections have the chart's values under its name.
func (s *search) addVariant(c *chart, folder string, files []string, hasSections map[string]bool) {
	entry := path.Join(folder, "values.yaml")
	if len(files) > 0 {
		entry = files[len(files)-1]
	} else if !s.Exists(entry) {
		entry = path.Join(folder, "Chart.yaml")
	}
	b := s.newBuilder(helmTool, configfile.Location{File: entry}, strings.Trim(path.Base(folder), "./"), "")
	b.Base = folder
	if c != nil {
		b.Chart = folder
		b.Name = c.name
	}
	for _, name := range files {
		if values, err := s.readMap(name); err == nil && hasSections[name] {
			b.addLayer(name, valuesOfSubchart(values, c.sectionIn(values)))
		} else {
			b.addFile(b.Location, name)
		}
	}
	b.finish()
}

var topLevelKeyRegex = regex.Lazy(`(?m)^(\w[\w.-]*):`)

// readCandidate returns the values in a file that may be a values file and belongs to no release yet.
func (s *search) readCandidate(name string) *yamltree.Node {
	if !isYAML(name) || s.isUsed[name] || hasAnyWord(path.Base(name), "secret", "secrets", "compose") {
		return nil
	}
	if configfile.IsFrameworkFile(name) || s.isChartFile(name) {
		return nil
	}
	c := s.enclosingChart(name)
	isNearChart := c != nil && (path.Dir(name) == c.folder || path.Dir(name) == path.Join(c.folder, "ci"))
	isInFolder := len(s.chartList) > 0 &&
		hasAnyWord(name, "values", "env", "envs", "environments", "overrides", "prod", "production", "staging")
	if !isNearChart && !isInFolder && !hasAnyWord(path.Base(name), "values") {
		return nil
	}
	values, err := s.readMap(name)
	// Charts pass such files to tpl.
	if errors.Is(err, configfile.ErrTemplate) && !hasAnyWord(path.Base(name), "values") {
		return nil
	}
	// The keys at the top still show whose values they are. Adding the file to a release reports the error.
	if err != nil {
		values = &yamltree.Node{Kind: yamltree.Map}
		for _, match := range topLevelKeyRegex().FindAllStringSubmatch(s.Text(name), -1) {
			values.Entries = append(values.Entries, yamltree.Entry{Key: match[1]})
		}
	}
	if isResource(values) {
		return nil
	}
	return values
}

func isResource(n *yamltree.Node) bool {
	return slices.Contains(n.Keys(), "apiVersion") && slices.Contains(n.Keys(), "kind")
}

// isChartFile reports whether Helm interprets a file as a part of a chart.
func (s *search) isChartFile(name string) bool {
	c := s.enclosingChart(name)
	return c != nil && slices.Contains(c.files, name)
}

func (s *search) enclosingChart(name string) *chart {
	for folder := path.Dir(name); ; folder = path.Dir(folder) {
		if c := s.charts[folder]; c != nil || folder == path.Dir(folder) {
			return c
		}
	}
}

func (s *search) ownersOf(name string, values *yamltree.Node, charts []*chart) (owners []*chart) {
	if c := s.enclosingChart(name); c != nil {
		isNamedValues := hasAnyWord(strings.TrimPrefix(name, c.folder), "values")
		if (isNamedValues && path.Dir(name) == c.folder) || c.shareOfKeys(values) >= minShareIfNamed {
			return []*chart{c}
		}
	}
	var best []int
	for _, c := range charts {
		switch rank := c.rankAsOwner(name, values); slices.Compare(rank, best) {
		case 1:
			owners = []*chart{c}
			best = rank
		case 0:
			if rank != nil {
				owners = append(owners, c)
			}
		}
	}
	for _, c := range charts { // One file can configure several umbrella charts next to each other.
		isSibling := len(owners) > 0 && path.Dir(c.folder) == path.Dir(owners[0].folder) && best[0] == 0
		if isSibling && !c.isDependency && !slices.Contains(owners, c) &&
			slices.ContainsFunc(values.Keys(), c.hasDependency) {
			owners = append(owners, c)
		}
	}
	return owners
}

// sectionOwnersOf returns the charts in one folder for which a file has sections, if there are several. Such a file
// is for an umbrella chart that is assembled when it is installed.
func (s *search) sectionOwnersOf(values *yamltree.Node, charts []*chart) (owners []*chart) {
	byFolder := map[string][]*chart{}
	for _, c := range charts {
		folder := path.Dir(c.folder)
		if !c.isDependency && c.sectionIn(values) != "" {
			byFolder[folder] = append(byFolder[folder], c)
			if len(byFolder[folder]) > max(1, len(owners)) {
				owners = byFolder[folder]
			}
		}
	}
	for _, e := range values.Entries { // Only the inventory can read a section for Kafka that no chart takes.
		isTaken := e.Key == "global" ||
			slices.ContainsFunc(owners, func(c *chart) bool { return c.sectionIn(values) == e.Key })
		if len(owners) > 0 && !isTaken &&
			(e.Key == "kafka" || e.Key == "cp-kafka" || clue.MayDecideDurability(textOf(e.Value))) {
			return nil
		}
	}
	return owners
}

// sectionIn returns the key of a file's section for the chart, or "".
func (c *chart) sectionIn(values *yamltree.Node) string {
	for _, key := range []string{c.name, path.Base(c.folder)} {
		if slices.Contains(values.Keys(), key) {
			return key
		}
	}
	return ""
}

// rankAsOwner returns how well a file outside the chart fits it, or nil if it does not. A higher rank is better.
func (c *chart) rankAsOwner(name string, values *yamltree.Node) []int {
	const percent = 100
	share := c.shareOfKeys(values)
	nearness := clue.Nearness(name, c.folder)
	if c.isDependency {
		return nil
	}
	own := ownPart(name, c.folder)
	if c.isNamedIn(own) && share >= minShareIfNamed {
		return []int{1, nearness, int(share * percent)}
	}
	// Most charts have keys such as image and replicaCount, so a file that is named after Kafka is not theirs.
	isForKafka := clue.ConcernsKafka(own) && !slices.ContainsFunc(values.Keys(), c.hasDependency)
	isForSubcharts := share >= minShareIfNamed &&
		len(slices.DeleteFunc(values.Keys(), func(key string) bool { return !c.hasDependency(key) })) > 1
	if (share < minShare && !isForSubcharts) || isForKafka || (!hasAnyWord(name, "values") && len(values.Entries) < 2) {
		return nil
	}
	return []int{0, int(share * percent), nearness}
}

// isNamedIn reports whether an element of a path is the chart's name, apart from a prefix or suffix such as values-.
func (c *chart) isNamedIn(name string) bool {
	separators := strings.NewReplacer("/", "-", ".", "-", "_", "-")
	return strings.Contains("-"+separators.Replace(name)+"-", "-"+separators.Replace(c.name)+"-")
}

func (c *chart) hasDependency(key string) bool {
	return slices.ContainsFunc(c.dependencies, func(n *yamltree.Node) bool { return keyOf(n) == key }) ||
		slices.ContainsFunc(c.vendored, func(sub *chart) bool { return sub.name == key })
}

// shareOfKeys returns the share of the keys on the first two levels of values that the chart has.
func (c *chart) shareOfKeys(values *yamltree.Node) float64 {
	known := 0
	total := 0
	own := c.values.Keys()
	for _, e := range values.Entries {
		keys := e.Value.Keys()
		defaults := c.values.Get(e.Key).Keys()
		total += 1 + len(keys)
		switch isKnown := slices.Contains(own, e.Key); {
		case c.hasDependency(e.Key), isKnown && len(defaults) == 0:
			known += 1 + len(keys)
		case isKnown:
			known += 1 + len(slices.DeleteFunc(keys, func(key string) bool { return !slices.Contains(defaults, key) }))
		}
	}
	return float64(known) / float64(cmp.Or(total, 1))
}
