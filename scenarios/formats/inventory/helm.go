package inventory

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/dependency"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file decides which chart, and which version of it, a set of Helm values is for.

const confluentUmbrella = "cp-helm-charts"

// importRemoteChart imports the values of a chart that cannot be rendered.
func (r *reader) importRemoteChart(remote *RemoteChart) {
	name := cmp.Or(remote.ReleaseName, remote.Name)
	v := newChartValues(remote)
	if remote.Name == confluentUmbrella {
		v.values = r.splitUmbrella(v.values, "cp-kafka")
		v.prefix += "cp-kafka."
	}
	switch {
	case v.knownChart != nil:
		if remote.Name != confluentUmbrella || !isFalse(configfile.ValueAt(v.values, "enabled")) {
			v.chooseVersion(dependency.ParseRange(remote.Version))
			r.importChartValues(v)
		}
	case IsOperatorChart(remote.Name) && !slices.ContainsFunc(configfile.Flatten(remote.Values), func(p Property) bool {
		return clue.SettingNamed(p.Name) != ""
	}):
	case remote.Name == "" && r.importLooseValues(remote.File, remote.Values, !remote.IsIncomplete):
	case IsNamedAfterBrokers(remote.Name) && !strings.Contains(remote.Name, "strimzi"):
		r.noteUnknownChart(remote, remote.Location)
		v.knownChart = unknownChart(settingKeysOf(v.values))
		v.hasDefaults = false
		if v.get(roleNodes).Value != "" {
			r.importChartValues(v)
		}
	case remote.Name != "" && r.importSubchart(remote.ReleaseName, remote.Values, false):
		r.noteUnknownChart(remote, remote.Location)
	default:
		r.importChartAsApplication(remote, name)
	}
}

var helmValueRegex = regex.Lazy(`\{\{-?\s*\$?\.Values\.([\w.]+)\s*-?\}\}`)

// newChartValues returns the values of a release, with plain references to other values replaced, as many charts
// do with Helm's tpl function.
func newChartValues(remote *RemoteChart) *chartValues {
	expander := configfile.Expander{Pattern: helmValueRegex, Budget: configfile.MaxBytes}
	expander.Lookup = func(match []string) (Property, bool) {
		p := configfile.ValueAt(remote.Values, strings.Split(match[1], ".")...)
		return p, p.Value != ""
	}
	return &chartValues{
		knownChart:  chartNamed(remote),
		values:      expander.ExpandTree(remote.Values),
		name:        cmp.Or(remote.ReleaseName, remote.Name),
		prefix:      remote.Prefix,
		pin:         remote.Location,
		isNamed:     true,
		hasDefaults: !remote.IsIncomplete,
	}
}

// checkVendoredCharts finds the keys without effect in the values of well-known charts that were rendered.
func (r *reader) checkVendoredCharts() {
	for _, f := range r.files {
		i := slices.IndexFunc(r.Clusters, func(c *Cluster) bool { return c.File == f.Path && c.Format != Strimzi })
		if f.Rendering == nil || i < 0 {
			continue
		}
		for k := range f.Rendering.Vendored {
			chart := &f.Rendering.Vendored[k]
			if v := newChartValues(&chart.RemoteChart); v.knownChart != nil && chart.Name != confluentUmbrella {
				v.vendored = chart
				v.chooseVersion(dependency.ParseRange(chart.Version))
				v.describeNodes(&Cluster{})
				r.Clusters[i].addIneffective(v.findIneffective(r.Clusters[i])...)
			}
		}
	}
}

func (r *reader) noteUnknownChart(remote *RemoteChart, at configfile.Location) {
	r.note(at, true, "not read: the templates and defaults of the chart %s are not among the files; "+
		"vendor it, or pass the output of `helm template`", remote.Name)
}

// importChartAsApplication imports the values of an unknown chart as the settings of a Kafka client. It reports
// the chart as unread if they also seem to configure brokers or topics.
func (r *reader) importChartAsApplication(remote *RemoteChart, name string) {
	all := configfile.Flatten(remote.Values)
	// Each subchart has the global values, also a database. They make it a client only if they have acks.
	if !clue.NamesKafka(name+remote.Name) && !slices.ContainsFunc(all, func(p Property) bool {
		isInherited := remote.Prefix != "" && strings.HasPrefix(p.Name, "global.")
		mayApply := strings.HasSuffix(lettersOf(p.Name), "acks") && !strings.Contains(remote.Repository, "bitnami")
		return clue.NamesKafka(p.Name+p.Value) && (!isInherited || mayApply)
	}) {
		return
	}
	a := Application{
		Name:       name,
		Location:   remote.Location,
		Properties: all,
		Replicas:   configfile.ValueAt(remote.Values, "replicaCount"),
	}
	topicCount := len(r.Topics)
	r.importTopics(remote.Values)
	r.addApplication(a)
	if len(r.Topics) > topicCount || len(a.Topics("")) > 0 {
		return
	}
	for _, p := range all {
		letters := lettersOf(p.Name)
		isDurability := clue.ContainsAny(letters, "replicationfactor", "insyncreplicas", "uncleanleader")
		// Connect has storage topics.
		isOwn := !strings.HasPrefix(p.Name, "global.") && !strings.Contains(letters, "storage")
		if isDurability && isOwn && clue.NamesKafka(remote.Name+name+p.Name) {
			r.noteUnknownChart(&RemoteChart{Name: cmp.Or(remote.Name, name)}, p.Location)
			return
		}
	}
}

func chartNamed(remote *RemoteChart) *knownChart {
	// A mirror of Bitnami's chart is recognized by its version, which is above those of Kafka and Confluent Platform.
	isHighVersion := dependency.ParseRange(remote.Version).Min[0] >= 10
	switch {
	case remote.Name == "cp-kafka" || remote.Name == confluentUmbrella:
		return confluentChart
	case remote.Name != "kafka":
	case strings.Contains(remote.Repository, "bitnami") || isHighVersion:
		return bitnamiChart
	case strings.Contains(remote.Repository, "incubator"):
		return incubatorChart
	}
	return nil
}

// importLooseValues imports values whose chart is not given, and reports whether they are for Kafka brokers.
// isComplete is false if further values are known to be missing.
func (r *reader) importLooseValues(file string, n *yamltree.Node, isComplete bool) bool {
	// An operator's values name the images of the brokers.
	if n.Get("watchNamespaces") != nil || n.Get("watchAnyNamespace") != nil {
		return false
	}
	n = cmp.Or(n.Get(confluentUmbrella), n)
	v := recognizeValues(n, IsNamedAfterBrokers(lastElementWithKafka(file)))
	if (v == nil || n.Get("controller") == nil) && r.importSubchart(file, n, isComplete) {
		r.imported[file] = true
		return true
	}
	if v == nil {
		return false
	}
	r.imported[file] = true
	v.name = file
	v.hasDefaults = v.hasDefaults && isComplete
	if !isFalse(configfile.ValueAt(n, "enabled")) {
		r.importChartValues(v)
	}
	return true
}

// importSubchart imports the values of an umbrella chart, and reports whether it has a subchart for Kafka brokers.
func (r *reader) importSubchart(name string, n *yamltree.Node, isComplete bool) bool {
	for _, key := range []string{"kafka", "cp-kafka"} {
		v := recognizeValues(n.Get(key), true)
		if v == nil {
			continue
		}
		v.values = r.splitUmbrella(n, key)
		v.name = name
		v.prefix = key + "."
		v.hasDefaults = v.hasDefaults && isComplete
		if !isFalse(configfile.ValueAt(v.values, "enabled")) {
			r.importChartValues(v)
		}
		return true
	}
	return false
}

// splitUmbrella returns the values of one subchart, and imports the others, which may be applications.
func (r *reader) splitUmbrella(n *yamltree.Node, key string) *yamltree.Node {
	values := n.Get(key)
	for _, other := range n.Keys() {
		switch chart := n.Get(other); {
		case other == key || chart == nil || isFalse(configfile.ValueAt(chart, "enabled")):
		case other == "cp-zookeeper":
			entry := yamltree.Entry{Key: other, Value: chart}
			values = yamltree.NewMap(cmp.Or(values, n).Position, entry).MergedOver(values)
		default:
			r.addApplication(Application{
				Name:       other,
				Location:   chart.Location(),
				Properties: configfile.Flatten(chart),
				Replicas:   configfile.ValueAt(chart, "replicaCount"),
			})
		}
	}
	return values
}

// recognizeValues returns the values as those of the chart that their keys show, or nil if they are not for
// Kafka brokers. The defaults of the chart apply only if the image, a mark or several weak marks identify it.
func recognizeValues(n *yamltree.Node, isNamedKafka bool) *chartValues {
	image := cmp.Or(n.TextAt("image", "repository"), n.TextAt("image"))
	if !n.IsMap() || (image != "" && !isBrokerImage(image)) {
		return nil
	}
	v := &chartValues{values: n, pin: n.Location()}
	charts := []*knownChart{bitnamiChart, confluentChart, incubatorChart}
	i := v.findMarked(charts)
	v.hasDefaults = i >= 0
	if i < 0 && (isNamedKafka || image != "") {
		i = slices.IndexFunc(charts, func(c *knownChart) bool { return v.countWeakMarks(c) > 0 })
	}
	hasPlainCount := (v.has("replicaCount") || v.has("replicas")) && !v.has("controller") && !v.has("broker")
	switch {
	case i == 0 && !v.hasDefaults && hasPlainCount: // Many charts have borrowed some of Bitnami's keys.
		v.knownChart = unknownChart(settingKeysOf(n))
	case i >= 0:
		v.knownChart = charts[i]
		v.hasDefaults = v.hasDefaults || v.countWeakMarks(v.knownChart) > 1 ||
			(v.has("replicas") && v.hasKey("replicas"))
		v.chooseVersion(dependency.Range{})
	case v.has("image.repository") || (isNamedKafka && hasPlainCount && (v.has("zookeeper") || v.has("persistence"))):
		v.knownChart = unknownChart(settingKeysOf(n))
	default:
		return nil
	}
	return v
}

// findMarked returns the index of the chart that a key or the image identifies, or -1. Bitnami's is the first.
func (v *chartValues) findMarked(charts []*knownChart) int {
	if (v.has("controller.replicaCount") && v.has("broker.replicaCount")) ||
		strings.Contains(v.at("image.repository").TrimmedText(), "bitnami") {
		return 0
	}
	return slices.IndexFunc(charts, func(c *knownChart) bool { return slices.ContainsFunc(c.marks, v.has) })
}

// countWeakMarks returns how many of a chart's weak marks the values have. Clients have keys with the same
// names, so a count must be a number, and variables must configure a broker.
func (v *chartValues) countWeakMarks(c *knownChart) int {
	isPresent := func(path string) bool {
		n := v.at(path)
		switch i := slices.IndexFunc(c.keys, func(k chartKey) bool { return k.path == path }); {
		case n == nil || i < 0:
			return n != nil
		case c.keys[i].role == roleNodes:
			_, isCount := Count(configfile.PropertyOf(n, ""))
			return isCount
		default:
			return c.keys[i].role != roleVariables || isBrokerConfig(configfile.Flatten(n))
		}
	}
	return len(filter(c.weakMarks, isPresent))
}

// chooseVersion sets the chart version to the newest in a range. If the range is open, it takes the version that
// fits the values best.
func (v *chartValues) chooseVersion(allowed dependency.Range) {
	candidates := []chartVersion{allowed.Min}
	for _, k := range v.keys {
		candidates = append(candidates, k.since, k.until)
	}
	for _, release := range v.kafkaVersions {
		candidates = append(candidates, release.since)
	}
	slices.SortFunc(candidates, func(a, b chartVersion) int { return slices.Compare(a[:], b[:]) })
	v.isPinned = isBefore(allowed.Min, allowed.Below)
	var best, bestByKeys []int // The second element of a rank is that of the image tag.
	var chosen chartVersion
	for _, v.version = range slices.Compact(candidates) {
		if isBefore(v.version, allowed.Min) || (v.isPinned && !isBefore(v.version, allowed.Below)) {
			continue
		}
		rank := v.rankVersion()
		if v.isPinned || slices.Compare(rank, best) >= 0 {
			chosen = v.version
			best = rank
		}
		if keys := slices.Delete(slices.Clone(rank), 1, 2); slices.Compare(keys, bestByKeys) > 0 {
			bestByKeys = keys
		}
	}
	// An older chart can run a newer image, so the defaults are uncertain if the keys alone fit another version better.
	if !v.isPinned && slices.Compare(slices.Delete(best, 1, 2), bestByKeys) < 0 {
		v.hasDefaults = false
	}
	v.version = chosen
	if allowed.IsExact() {
		v.versionText = "version " + allowed.Min.String() + " of "
	}
}

// rankVersion returns how well the values fit v.version; a higher rank is better. The key for the number of nodes
// counts most, then the image tag. Keys are more often left over from an older version than taken from a newer one.
func (v *chartValues) rankVersion() []int {
	var hasCount, hasTag, tooNew, effective int
	if tag := v.versionOfTag().Value; tag != "" && tag == v.defaultKafkaVersion() {
		hasTag = 1
	}
	for _, k := range v.keys {
		switch {
		case !v.has(k.path):
		case v.isActive(k):
			effective++
			if k.role == roleNodes || k.role == roleControllers {
				hasCount = 1
			}
		case isBefore(v.version, k.since) && !v.hasKey(k.path):
			tooNew++
		}
	}
	return []int{hasCount, hasTag, -tooNew, effective}
}

func isBefore(a, b chartVersion) bool { return slices.Compare(a[:], b[:]) < 0 }

// settingKeysOf returns the keys at the top of the values, or in their config, that spell a broker
// setting in camel case.
func settingKeysOf(n *yamltree.Node) (keys []chartKey) {
	add := func(prefix string, names []string) {
		for _, key := range names {
			name := dottedFromCamelCase(key)
			if !strings.Contains(key, ".") && strings.Contains(name, ".") &&
				kafkaconfig.BrokerScope.DefinesSetting(name) {
				keys = append(keys, chartKey{path: prefix + key, role: roleSetting, setting: name})
			}
		}
	}
	add("", n.Keys())
	for _, section := range []string{"config", "configuration", "kafkaConfig"} {
		add(section+".", n.Get(section).Keys())
	}
	return keys
}

func dottedFromCamelCase(key string) string {
	var dotted strings.Builder
	for _, c := range strings.Replace(key, "InSync", "Insync", 1) {
		if unicode.IsUpper(c) {
			dotted.WriteByte('.')
		}
		dotted.WriteRune(unicode.ToLower(c))
	}
	return dotted.String()
}

// IsNamedAfterBrokers reports whether a name mentions Kafka, and none of the tools and clients around it.
func IsNamedAfterBrokers(name string) bool {
	tools := strings.Fields(
		`connect connector connectors rest ui exporter registry schema ksql mirror mirrormaker manager monitor lag proxy
		consumer producer client streams topic topics operator bridge console adapter minion sink source user users acl acls setup job`,
	)
	words := strings.FieldsFunc(strings.ToLower(name), func(c rune) bool { return !unicode.IsLetter(c) })
	return slices.Contains(words, "kafka") &&
		!slices.ContainsFunc(words, func(word string) bool { return slices.Contains(tools, word) })
}

var operatorChartRegex = regex.Lazy(
	`(?:kafka|strimzi|confluent).*-(?:operator|crds?)\b|^koperator$|confluent-for-kubernetes`,
)

// IsOperatorChart reports whether a chart's name is that of an operator or its CRDs, which install no cluster.
func IsOperatorChart(name string) bool {
	return operatorChartRegex().MatchString(name)
}

// lastElementWithKafka returns the last element of a path that mentions Kafka, and the name of the file.
func lastElementWithKafka(file string) string {
	for _, element := range slices.Backward(strings.Split(file, "/")) {
		if clue.NamesKafka(element) {
			return element + " " + path.Base(file)
		}
	}
	return ""
}

func isFalse(p Property) bool { return strings.EqualFold(p.Value, "false") }

func isTrue(p Property) bool { return strings.EqualFold(p.Value, "true") }

// importHelmRelease imports a Flux HelmRelease or an Argo CD Application that the search for releases has not
// seen: one that a chart has rendered, or one in the only file, as in a scenario's config: {file:}.
func (r *reader) importHelmRelease(n *yamltree.Node) {
	rendering := r.renderings[n.File]
	r.imported[n.File] = true
	if (rendering == nil && len(r.files) > 1) || (rendering != nil && rendering.Tool == "Kustomize") {
		return
	}
	remote := &RemoteChart{
		Name:         nodeAt(n, "spec/chart/spec/chart spec/source/chart").TrimmedText(),
		ReleaseName:  nameOf(n),
		Location:     n.Location(),
		Repository:   nodeAt(n, "spec/chart/spec/sourceRef/name spec/source/repoURL").TrimmedText(),
		Version:      nodeAt(n, "spec/chart/spec/version spec/source/targetRevision").TrimmedText(),
		Values:       nodeAt(n, "spec/values spec/source/helm/valuesObject spec/source/helm/values"),
		IsIncomplete: nodeAt(n, "spec/valuesFrom spec/source/helm/valueFiles spec/source/helm/parameters") != nil,
	}
	if text := remote.Values; text.TrimmedText() != "" {
		documents, err := configfile.ReadYAML(text.Text, configfile.Location{File: text.File, Line: text.Line + 1})
		remote.Values = cmp.Or(documents...)
		remote.IsIncomplete = remote.IsIncomplete || err != nil
	}
	if remote.IsIncomplete && IsNamedAfterBrokers(remote.Name) {
		r.note(remote.Location, true, "not read: the values that this release takes from other files or parameters")
	}
	r.importRemoteChart(remote)
}

// valuesConfigMapsOf returns the ConfigMaps from which a HelmRelease takes values.
func (r *reader) valuesConfigMapsOf(release *yamltree.Node) (found []*yamltree.Node) {
	for _, reference := range release.Get("spec", "valuesFrom").Values() {
		name := reference.TextAt("name")
		for _, n := range r.resourceIndex[resourceKey{kind: "ConfigMap"}] {
			if name != "" && strings.HasPrefix(nameOf(n), name) { // Kustomize may have appended a hash.
				found = append(found, n)
				r.imported[n.File] = true
			}
		}
	}
	return found
}
