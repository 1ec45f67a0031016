package inventory

import (
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

const ansibleFormat = "Ansible"

// importAnsible imports the variables of a Kafka role, from a variables file, an inventory or a
// playbook. It reports whether it found broker settings, hosts or containers that use Kafka.
func (r *reader) importAnsible(f File, n *yamltree.Node) bool {
	c := &Cluster{Name: f.Path, Format: ansibleFormat, Location: f.At(0)}
	var all []Property
	hasContainers := false
	if !n.IsMap() {
		r.importTopicTasks(n)
		hasContainers = r.importContainerTasks(n)
	}
	for _, scope := range variableScopes(n) {
		for _, e := range scope.Entries {
			settings := ansibleSettings(e.Key, e.Value)
			r.ledger.recordVariable(e, settings)
			all = append(all, settings...)
			if e.Key == "kafka_controller_custom_properties" {
				c.setControllerSettings(unresolvedSettings(e.Value.Location(), minISRSetting),
					r.resolveAll(configfile.Flatten(e.Value)))
			}
			if strings.HasPrefix(e.Key, "kafka_topic") {
				r.importAnsibleTopics(e.Value)
			}
		}
		c.Version = firstPresent(configfile.ValueAt(scope, "kafka_version"), c.Version)
	}
	groups := yamlGroups(n, isInventoryPath(f.Path))
	if !isBrokerConfig(all) && findGroup(groups, brokerGroupRegex).count().Value == "" {
		return hasContainers
	}
	c.describeSettings([]node{{Location: c.Location, settings: r.resolveAll(brokerSettings(all))}})
	c.describeHosts(groups)
	switch {
	case isRoleDefault(f.Path):
		r.ansibleBases = append(r.ansibleBases, c)
	case clue.ContainsAny("/"+f.Path, "/group_vars/all.", "/group_vars/all/"):
		r.ansibleBases = slices.Insert(r.ansibleBases, 0, c)
	default:
		r.addAnsibleCluster(c)
	}
	return true
}

// applyAnsibleBases gives each cluster the variables that apply to all hosts of its project, unless it
// overrides them. Such variables describe a cluster of their own only if the project has no other.
func (r *reader) applyAnsibleBases() {
	for _, base := range r.ansibleBases {
		isUsed := false
		for _, c := range r.Clusters {
			if shareAnsibleProject(c, base) {
				c.Settings = configfile.Override(base.Settings, c.Settings)
				isUsed = true
				r.completeAnsibleCluster(c, base)
			}
		}
		if !isUsed {
			r.addCluster(base)
		}
	}
}

func shareAnsibleProject(c, other *Cluster) bool {
	a, b := ansibleProjectOf(c.File), ansibleProjectOf(other.File)
	return c.Format == ansibleFormat && (strings.HasPrefix(a, b) || strings.HasPrefix(b, a))
}

// completeAnsibleCluster gives a cluster what it lacks and another file describes, apart from settings.
func (r *reader) completeAnsibleCluster(c, from *Cluster) {
	c.Brokers = firstPresent(c.Brokers, from.Brokers)
	c.Controllers = firstPresent(c.Controllers, from.Controllers)
	c.Voters = firstPresent(c.Voters, from.Voters)
	c.RackAwareness = firstPresent(c.RackAwareness, from.RackAwareness)
	c.ZooKeeper = firstPresent(c.ZooKeeper, from.ZooKeeper)
	c.Version = firstPresent(c.Version, from.Version)
	c.controllers = append(c.controllers, from.controllers...)
	if c.hosts == nil {
		c.hosts = from.hosts
	}
	c.Files = append(c.Files, from.File)
	r.imported[from.File] = true
}

// variableScopes returns the maps of variables in a variables file, an inventory or a playbook.
func variableScopes(n *yamltree.Node) []*yamltree.Node {
	scopes := []*yamltree.Node{n, n.Get("all", "vars")}
	for _, name := range []string{"kafka", "kafka_broker", "kafka_brokers"} {
		scopes = append(scopes, n.Get(name, "vars"), n.Get("all", "children", name, "vars"))
	}
	if !n.IsMap() {
		for _, play := range n.Values() {
			scopes = append(scopes, play.Get("vars"))
		}
	}
	return slices.DeleteFunc(scopes, func(scope *yamltree.Node) bool { return scope == nil })
}

// addAnsibleCluster adds a cluster, or completes one. Ansible keeps hosts and variables in separate
// files of one project. A template completes the variables that it uses.
func (r *reader) addAnsibleCluster(c *Cluster) {
	isMerged := false
	for _, other := range r.Clusters {
		hasOwnSettings := len(c.Settings) > 0 && len(other.Settings) > 0 &&
			(!isJinjaFile(c.File) || slices.ContainsFunc(other.Files, isJinjaFile))
		if !shareAnsibleProject(other, c) || hasOwnSettings ||
			(c.Brokers.Value != "" && other.Brokers.Value != "" && !slices.Equal(c.hosts, other.hosts)) {
			continue
		}
		r.completeAnsibleCluster(other, c)
		isMerged = true
		if !isJinjaFile(c.File) {
			other.Settings = configfile.Override(other.Settings, c.Settings)
			return
		}
		other.completeWithTemplate(c, !generatesSettings(r.filesByPath[path.Clean(c.File)].Text))
	}
	if !isMerged {
		r.addCluster(c)
	}
}

// ansibleProjectOf returns the folder of the project that contains a file, with a final slash. It is "" for the root.
func ansibleProjectOf(file string) (project string) {
	for name := range strings.SplitSeq(path.Dir(file), "/") {
		if slices.Contains([]string{".", "roles", "group_vars", "defaults", "vars", "templates", "playbooks"}, name) {
			break
		}
		project += name + "/"
	}
	return project
}

// ansibleSettings returns the settings in one variable: either kafka_SETTING, or a map of settings
// such as cp-ansible's kafka_broker_custom_properties.
func ansibleSettings(key string, value *yamltree.Node) []Property {
	name, isKafka := strings.CutPrefix(strings.TrimPrefix(key, "apache_"), "kafka_")
	switch {
	case !isKafka || value == nil || strings.HasPrefix(name, "connect") ||
		strings.HasPrefix(name, "controller_custom") || strings.HasPrefix(name, "rest"):
		return nil
	case value.IsMap():
		all := configfile.Flatten(value)
		for i := range all {
			all[i].Name = strings.ReplaceAll(all[i].Name, "_", ".")
		}
		return all
	}
	aliases := map[string]string{"min_isr": minISRSetting, "replication_factor": defaultReplicasSetting}
	if setting := aliases[name]; setting != "" {
		return []Property{guessed("the variable "+key, configfile.PropertyOf(value, setting))}
	}
	names := []string{name}
	for _, prefix := range []string{"broker_", "server_", "config_", "conf_"} {
		if rest, found := strings.CutPrefix(name, prefix); found {
			names = append(names, rest)
		}
	}
	var all []Property
	for _, name := range names {
		all = append(all, configfile.PropertyOf(value, strings.ReplaceAll(name, "_", ".")))
	}
	return all
}
