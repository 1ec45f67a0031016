package inventory

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

const helmValuesFormat = "Helm values"

// A chartValues is a set of values for one version of a chart in the table.
type chartValues struct {
	*knownChart
	values      *yamltree.Node
	name        string
	prefix      string              // see RemoteChart.Prefix
	pin         configfile.Location // where the chart is named
	vendored    *VendoredChart      // nil unless the chart was rendered
	version     chartVersion
	versionText string // such as "version 1.2.3 of "; "" if the version is inferred
	isNamed     bool   // whether a release names the chart
	isPinned    bool   // whether a release limits the version
	hasDefaults bool   // whether a key that the values lack is known to have the chart's default
	pods        string // what * stands for in a path; "" for either kind of pod
}

// at returns the value at the path of a chartKey.
func (v *chartValues) at(path string) *yamltree.Node {
	keys := strings.Split(path, ".")
	switch {
	case path == "":
		return nil
	case keys[0] != "*":
		return v.values.Get(keys...)
	case v.pods != "":
		return v.values.Get(v.pods).Get(keys[1:]...)
	}
	return cmp.Or(v.values.Get("broker").Get(keys[1:]...), v.values.Get("controller").Get(keys[1:]...))
}

func (v *chartValues) has(path string) bool { return v.at(path) != nil }

// locate returns where the user would add a key: at the longest part of its path that the values have.
func (v *chartValues) locate(path string) configfile.Location {
	if v.values == nil {
		return v.pin
	}
	n := v.values
	at := v.values.Location()
	for key := range strings.SplitSeq(v.spell(path), ".") {
		if i := slices.Index(n.Keys(), key); i >= 0 {
			at = n.Entries[i].Location()
		}
		n = n.Get(key)
	}
	return at
}

func (v *chartValues) isActive(k chartKey) bool {
	return !isBefore(v.version, k.since) && (k.until == chartVersion{} || isBefore(v.version, k.until))
}

// hasKey reports whether this version of the chart has a key.
func (v *chartValues) hasKey(path string) bool {
	return slices.ContainsFunc(v.keys, func(k chartKey) bool { return k.path == path && v.isActive(k) })
}

func (v *chartValues) keysWith(role keyRole) []chartKey {
	return filter(v.keys, func(k chartKey) bool { return k.role == role && v.isActive(k) })
}

// written returns the value that the user gives to a role.
func (v *chartValues) written(role keyRole) (p Property) {
	for _, k := range v.keysWith(role) {
		p = firstPresent(v.scalarAt(k.path, ""), p)
	}
	return p
}

// scalarAt returns the value of a key. Its meaning is a guess unless the chart is known.
func (v *chartValues) scalarAt(path, name string) Property {
	p := scalarValue(v.at(path), name)
	if v.title == "" {
		return guessed("the key "+path+" of an unknown chart", p)
	}
	return p
}

func (v *chartValues) asDefault(p Property) Property {
	p.IsGuess = !v.hasDefaults
	return defaultOf(cmp.Or(v.title, "Kafka"), p)
}

// get returns the value of a role, or else the chart's default.
func (v *chartValues) get(role keyRole) Property {
	p := v.written(role)
	for _, k := range v.keysWith(role) {
		// A wrong 1 would be a false alarm.
		isSmallCount := (role == roleNodes || role == roleZooKeepers) && k.fallback == "1"
		if v.hasDefaults || !isSmallCount {
			p = firstPresent(p, v.asDefault(Property{Value: k.fallback, Location: v.locate(k.path)}))
		}
	}
	return p
}

// scalarValue returns a scalar of the values. A template in it is unresolved.
func scalarValue(n *yamltree.Node, name string) Property {
	p := configfile.PropertyOf(n, name)
	p.Value = strings.TrimPrefix(p.Value, "_")
	if strings.Contains(p.Value, "{{") { // The underscore keeps Helm from formatting a large number as a float.
		p.Value = unresolvedValue
	}
	return p
}

func (v *chartValues) defaultKafkaVersion() (kafka string) {
	for _, release := range v.kafkaVersions {
		if !isBefore(v.version, release.since) {
			kafka = release.kafka
		}
	}
	return kafka
}

func (v *chartValues) versionOfTag() Property {
	tag := v.written(roleImageTag)
	tag.Value = cmp.Or(v.at("image.repository").TrimmedText(), v.at("image").TrimmedText(), v.image) + ":" + tag.Value
	return versionOfImage(tag)
}

func (r *reader) importChartValues(v *chartValues) {
	c := &Cluster{Name: v.name, Format: helmValuesFormat, Location: v.pin, Version: v.versionOfTag()}
	if v.isPinned && v.written(roleImageTag).Value == "" {
		c.Version = v.asDefault(Property{Value: v.defaultKafkaVersion(), Location: v.pin})
	}
	v.describeNodes(c)
	c.Location = v.locate(v.keyFor(minISRSetting).path)
	r.describeChartSettings(v, c)
	if isTrue(v.written(roleControllerOnly)) {
		values := *v
		values.pods = "controller"
		var controllers Cluster
		r.describeChartSettings(&values, &controllers)
		c.setControllerSettings(nil, controllers.Settings)
	}
	v.describeKeys(c)
	c.addIneffective(v.findIneffective(c)...)
	c.DiskSize = sumOfSizes(v.written(roleDiskSize))
	if persistence := v.written(roleIsPersistent); isFalse(persistence) {
		c.EphemeralStorage = persistence
		c.DiskSize = Property{}
	}
	c.RackAwareness = v.written(roleRacks)
	if c.RackAwareness.Value == "" || isFalse(c.RackAwareness) {
		c.RackAwareness = node{settings: c.Settings}.get("broker.rack")
	}
	r.addCluster(c)
	r.importChartTopics(v)
}

// describeKeys names the keys for what the values leave unset.
func (v *chartValues) describeKeys(c *Cluster) {
	if v.title == "" || !v.hasDefaults {
		return
	}
	c.ChartKeys = map[string]Property{}
	for _, name := range append([]string{minISRSetting}, c.ChartDefaults...) {
		if p, isSet := configfile.Find(c.Settings, name); !isSet || slices.Contains(c.ChartDefaults, name) {
			c.ChartKeys[name] = Property{Value: v.placeFor(name), Location: cmp.Or(p.Location, c.Location)}
		}
	}
	add := func(name string, p Property, keys []chartKey) {
		if p.Value != "" && len(keys) > 0 && v.at(keys[0].path) == nil {
			c.ChartKeys[name] = Property{Value: v.prefix + keys[0].path, Location: p.Location}
		}
	}
	if v.pods == "controller" {
		add("brokers", c.Brokers, v.keysWith(roleControllers))
	} else {
		add("brokers", c.Brokers, v.keysWith(roleNodes))
	}
	if c.ZooKeeper.Value != "" {
		add("controllers", c.Controllers, v.keysWith(roleZooKeepers))
	}
}

// describeNodes counts the brokers and controllers, and decides which pods are the brokers.
func (v *chartValues) describeNodes(c *Cluster) {
	nodes := v.get(roleNodes)
	controllers := v.get(roleControllers)
	kraft := v.get(roleKRaft)
	if !v.isPinned && controllers.Value == "" && len(v.keysWith(roleKRaft)) > 0 && v.keysWith(roleKRaft)[0].path != "" {
		kraft = v.written(roleKRaft) // The keys do not show on which side of a change of the default the version is.
	}
	nodeCount, isNodeCount := Count(nodes)
	controllerCount, isControllerCount := Count(controllers)
	c.Brokers, c.ZooKeeper, v.pods = nodes, v.findZooKeeper(kraft), "broker"
	switch {
	case c.ZooKeeper.Value != "":
		if !isFalse(v.written(roleHasZooKeeper)) {
			c.Controllers = v.get(roleZooKeepers)
		}
	case controllers.Value == "":
		if isTrue(kraft) {
			c.setControllers(nodes, true)
		}
	case controllers.Value == "0":
	case isTrue(v.written(roleControllerOnly)):
		c.Controllers = controllers
	default:
		c.setControllers(controllers, true)
		if nodeCount > 0 {
			c.Brokers.Basis = "the brokers, and the controllers that are also brokers"
		} else {
			c.Brokers = controllers
			v.pods = "controller"
		}
		c.Brokers.Value = strconv.Itoa(nodeCount + controllerCount)
		if !isNodeCount || !isControllerCount {
			c.Brokers.Value = unresolvedValue
		}
	}
	if c.Brokers.Value == "0" { // The number comes from values that are not among the files.
		c.Brokers = Property{}
	}
}

// findZooKeeper returns the value that makes the brokers use ZooKeeper, if there is one.
func (v *chartValues) findZooKeeper(kraft Property) Property {
	bundled := v.written(roleHasZooKeeper)
	external := v.at("externalZookeeper.servers")
	switch {
	case isTrue(v.written(roleKRaft)):
	case isFalse(kraft):
		return kraft
	case isTrue(bundled):
		return bundled
	case isTrue(kraft):
	case external.TrimmedText() != "" || len(external.Values()) > 0:
		return Property{Value: "true", Location: external.Location()}
	case bundled.Value == "":
		return v.written(roleZooKeepers)
	}
	return Property{}
}

// configFile returns the key that replaces the server.properties which the chart would generate, or "".
func (v *chartValues) configFile() (path string) {
	for _, k := range v.keysWith(roleConfigFile) {
		if n := v.at(k.path); n.TrimmedText() != "" || len(n.Values()) > 0 {
			path = k.path
		}
	}
	return path
}

// isApplied reports whether the chart uses a key that has broker settings.
func (v *chartValues) isApplied(k chartKey) bool {
	if k.ignoredSince != (chartVersion{}) && !isBefore(v.version, k.ignoredSince) {
		return false
	}
	file := v.configFile()
	return v.isActive(k) && (file == "" || !k.isGenerated) && (k.role != roleConfigFile || k.path == file)
}

// settingsAt returns the broker settings under a key. ok is false if they cannot be read.
func (v *chartValues) settingsAt(k chartKey) (all []Property, ok bool) {
	n := v.at(k.path)
	switch {
	case n == nil:
		return nil, true
	case k.role == roleSetting:
		all = []Property{v.scalarAt(k.path, k.setting)}
	case k.role != roleSettings && k.role != roleConfigFile && k.role != roleVariables:
	case n.TrimmedText() != "":
		var err error
		all, err = configfile.ReadEmbedded(n, "")
		if err != nil || strings.HasPrefix(n.TrimmedText(), "{{") || n.TrimmedText() == unresolvedValue {
			return nil, false
		}
	default:
		all = configfile.Flatten(n)
		for _, variable := range n.Items {
			if variable.Get("valueFrom") != nil {
				all = append(all,
					unresolvedSettings(variable.Location(), variable.TextAt("name"))...)
			}
		}
	}
	for i := range all {
		if strings.Contains(all[i].Value, "{{") {
			all[i].Value = unresolvedValue
		}
	}
	return slices.DeleteFunc(all, func(p Property) bool { return p.Value == "" }), true
}

// passedToKafka returns the settings and variables that reach the brokers, under Kafka's names.
func (v *chartValues) passedToKafka(all []Property) []Property {
	image, isKnown := findImage(v.image)
	for i := range all {
		if name, isRead := image.settingOf(all[i].Name); isKnown && isRead {
			all[i].Name = name
		} else if isKnown && configfile.IsEnvVarName(all[i].Name) {
			all[i].Name = ""
		}
	}
	return brokerSettings(all)
}

// describeChartSettings fills in the broker settings, followed by the defaults for those that are not set.
func (r *reader) describeChartSettings(v *chartValues, c *Cluster) {
	defaults := []Property{{Name: defaultReplicasSetting, Value: "1"}} // Kafka's own default
	for _, k := range filter(v.keys, v.isApplied) {
		all, ok := v.settingsAt(k)
		if n := v.at(k.path); !ok || (k.role == roleExternalConfig && n.TrimmedText() != "") {
			v.hasDefaults = false
			r.note(n.Location(), true, "not read: the broker settings in %s come from a template or "+
				"another resource; pass the output of `helm template` with that resource", v.spell(k.path))
		}
		c.Settings = configfile.Override(c.Settings, v.passedToKafka(all))
		if k.role == roleSetting && k.fallback != "" {
			value := strings.Replace(k.fallback, brokerCountFallback, c.Brokers.Value, 1)
			defaults = configfile.Override(defaults, []Property{{Name: k.setting, Value: value}})
		}
	}
	if !v.hasDefaults { // The chart, or values that were not read, may set them.
		defaults = unresolvedSettings(v.pin, defaultReplicasSetting)
		if v.isNamed {
			defaults = unresolvedSettings(v.pin, defaultReplicasSetting, minISRSetting)
		}
	}
	for _, p := range defaults {
		if _, isSet := configfile.Find(c.Settings, p.Name); !isSet {
			p.Location = v.locate(v.keyFor(p.Name).path)
			c.Settings = append(c.Settings, v.asDefault(p))
			c.ChartDefaults = append(c.ChartDefaults, p.Name)
		}
	}
}

func (v *chartValues) spell(path string) string { return strings.Replace(path, "*", v.pods, 1) }

// findIneffective returns the settings under keys that this version of the chart does not use: those of its other
// versions, those of the other well-known charts, and those that no chart has.
func (v *chartValues) findIneffective(c *Cluster) (found []IneffectiveSetting) {
	if v.title == "" {
		return nil
	}
	keys := v.keys
	seen := map[string]bool{}
	if v.isNamed || v.hasDefaults {
		keys = slices.Concat(keys, bitnamiChart.keys, confluentChart.keys, incubatorChart.keys,
			settingKeysOf(v.values))
	}
	for _, k := range keys {
		if seen[k.path] || !v.has(k.path) || v.isUsedByTemplates(k) {
			continue
		}
		seen[k.path] = true
		all, _ := v.settingsAt(k) // Settings that cannot be read have no effect either.
		for _, p := range all {
			if s, isIneffective := v.checkSetting(k, p); isIneffective {
				found = append(found, s)
			}
		}
		count := scalarValue(v.at(k.path), v.spell(k.path))
		if n, _ := Count(count); k.role == roleNodes && n > 0 && !v.hasKey(k.path) && c.Brokers.Value != count.Value {
			replacement := slices.Concat(v.keysWith(roleControllers), v.keysWith(roleNodes))[0].path
			found = append(found, IneffectiveSetting{
				Property: count, Reason: v.lacksKey(count.Name), Replacement: replacement,
			})
		}
	}
	return found
}

// isUsedByTemplates reports whether a vendored chart uses a key. Its output then shows the effect of the settings.
func (v *chartValues) isUsedByTemplates(k chartKey) bool {
	return v.vendored != nil && (v.appliesKey(k.path) || (k.role == roleVariables && v.hasKey(k.path)) ||
		(!v.hasKey(k.path) && slices.Contains(v.vendored.UsedKeys, ".Values."+v.spell(k.path))))
}

func (v *chartValues) appliesKey(path string) bool {
	return slices.ContainsFunc(v.keys, func(k chartKey) bool { return k.path == path && v.isApplied(k) })
}

func (v *chartValues) lacksKey(path string) string {
	if v.versionText == "" && len(v.kafkaVersions) > 1 {
		return v.title + " has no key " + path + " in the versions that fit the other values"
	}
	return v.versionText + v.title + " has no key " + path
}

// checkSetting reports whether a setting under a key has no effect, and describes it if so.
func (v *chartValues) checkSetting(k chartKey, p Property) (s IneffectiveSetting, isIneffective bool) {
	if v.appliesKey(k.path) {
		image, _ := findImage(v.image)
		if k.role == roleVariables {
			return image.explainIgnored(p)
		}
		s, isIneffective = explainMisnamed(p.Name)
		s.Property = p
		return s, isIneffective
	}
	meant := brokerSettings([]Property{p})
	if len(meant) == 0 {
		return s, false
	}
	s = (IneffectiveSetting{Property: p, KafkaName: meant[0].Name, Reason: v.lacksKey(v.spell(k.path))})
	if v.hasKey(k.path) && k.role == roleVariables {
		s.Reason = "the chart supplies a server.properties, so the image ignores this variable"
	} else if v.hasKey(k.path) {
		s.Reason = v.spell(v.configFile()) + " replaces the settings that the chart generates"
	}
	s.Name = v.spell(k.path)
	if k.role != roleSetting {
		s.Name = p.Name + " in " + s.Name
	}
	s.Replacement = v.placeFor(s.KafkaName)
	return s, true
}

// keyFor returns the key under which the values can give a broker setting. It prefers the setting's own key, and
// then one that the values already have.
func (v *chartValues) keyFor(setting string) (found chartKey) {
	for _, k := range v.keys {
		switch {
		case k.path == "" || !v.isApplied(k):
		case k.setting == setting:
			return k
		case k.role != roleSettings && k.role != roleConfigFile && k.role != roleVariables:
		case found.path == "", k.role == roleSettings && v.has(k.path):
			found = k
		}
	}
	return found
}

// placeFor describes where the values can give a broker setting.
func (v *chartValues) placeFor(setting string) string {
	k := v.keyFor(setting)
	key := v.prefix + v.spell(k.path)
	switch image, _ := findImage(v.image); {
	case k.path == "":
		return ""
	case k.role == roleSetting:
		return key
	case k.role == roleVariables:
		return image.variableFor(setting) + " in " + key
	}
	return setting + " in " + key
}

// importChartTopics imports the topics that the chart creates. Other values than the known ones may enable them.
func (r *reader) importChartTopics(v *chartValues) {
	if isFalse(v.written(roleHasTopics)) || (v.isNamed && v.hasDefaults && isFalse(v.get(roleHasTopics))) {
		return
	}
	for _, k := range v.keysWith(roleTopics) {
		for _, n := range v.at(k.path).Values() {
			if n.TextAt("name") != "" {
				r.addTopic(v.topicOf(n))
			}
		}
	}
}

// topicDefault returns the value that all topics without their own share. If the values lack its key, it is located
// at the section to which the key would be added, and not at a --set that only changes one topic.
func (v *chartValues) topicDefault(role keyRole) Property {
	p := v.get(role)
	for _, k := range v.keysWith(role) {
		name, _, _ := strings.Cut(k.path, ".")
		if section := v.at(name); section != nil && section.File != p.File && v.written(role).Value == "" {
			p.Location = section.Location()
		}
	}
	return p
}

func (v *chartValues) topicOf(n *yamltree.Node) Topic {
	t := Topic{
		Name:        n.TextAt("name"),
		ClusterName: v.name,
		Location:    n.Location(),
		Settings:    configfile.Flatten(n.Get("config")),
	}
	value := func(key string, role keyRole) Property {
		return firstPresent(scalarValue(n.Get(key), ""), v.topicDefault(role))
	}
	t.Partitions = value("partitions", roleTopicPartitions)
	t.ReplicationFactor = value("replicationFactor", roleTopicReplicas)
	if list := n.Get("config"); list.TrimmedText() != "" { // The incubator chart has NAME=VALUE,NAME=VALUE.
		t.Settings = nil
		for _, pair := range splitList(list.Text) {
			if name, text, found := strings.Cut(pair, "="); found {
				t.Settings = append(t.Settings, Property{
					Name: name, Value: text, Location: list.Location(),
				})
			}
		}
	}
	return t
}
