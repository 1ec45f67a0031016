package inventory

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file reads the groups of hosts in Ansible's inventories, in INI or YAML.

// Patterns for the names of host groups.
const (
	brokerGroupPattern     = `kafka(?:[_-]?(?:broker|server|node|host|cluster))?s?`
	controllerGroupPattern = `(?:kafka|kraft)[_-]?controllers?`
	zooKeeperGroupPattern  = `(?:zookeeper|zk)(?:[_-]?(?:server|node|host|cluster))?s?`
)

// maxHosts limits the ranges and children of a group. A larger group is not counted.
const maxHosts = 1000

type hostGroup struct {
	name            string
	hosts, children []string
	at              configfile.Location
}

// count returns the number of hosts. It is missing if there are none, or if a name is a template.
func (g hostGroup) count() Property {
	if len(g.hosts) == 0 ||
		slices.ContainsFunc(g.hosts, func(host string) bool { return strings.ContainsAny(host, "[{$%<") }) {
		return Property{Location: g.at}
	}
	return countAt(len(g.hosts), g.at)
}

var inventoryPathRegex = regex.Lazy(`hosts|inventor(y|ies)|(^|/)(production|staging)$`)

func isInventoryPath(name string) bool {
	return inventoryPathRegex().MatchString(name)
}

var ansibleFileRegex = regex.Lazy(`(^|/)((hosts|inventory)([._-](prod|stag|dev|test|qa|uat)\w*)?|production|staging|` +
	`(inventory|inventories|hosts)/[a-z\d_-]+|group_vars/([\w-]+/)?[\w-]+)$`)

// isAnsibleFileWithoutExtension reports whether a name is one of those in Ansible's "Sample Ansible setup", or similar.
func isAnsibleFileWithoutExtension(name string) bool {
	base := path.Base(name)
	if path.Ext(base) != "" && !strings.HasPrefix(base, "hosts") && !strings.HasPrefix(base, "inventory") {
		return false
	}
	return ansibleFileRegex().MatchString(name)
}

// IsAnsibleInventory reports whether a file is an inventory with a group of brokers.
func IsAnsibleInventory(f File) bool { return findGroup(groupsOf(f), brokerGroupRegex).name != "" }

// groupsOf returns the groups of a file if it is an inventory that mentions Kafka.
func groupsOf(f File) []hostGroup {
	if len(f.Text) > configfile.MaxBytes || !strings.Contains(f.Text, "kafka") ||
		(!isInventoryPath(f.Path) && !strings.Contains(f.Text, "ansible_")) {
		return nil
	}
	if groups, _ := readINIInventory(f); len(groups) > 0 || !strings.Contains(f.Text, "hosts:") {
		return groups
	}
	if documents := f.Documents(); len(documents) > 0 {
		return yamlGroups(documents[0], isInventoryPath(f.Path))
	}
	return nil
}

// collectInventory indexes the groups of an inventory, and its variables if it is in INI format.
func (r *reader) collectInventory(f File) {
	groups := groupsOf(f)
	if len(groups) == 0 {
		return
	}
	for _, g := range groups {
		r.hostGroups[g.name] = append(r.hostGroups[g.name], g)
	}
	_, variables := readINIInventory(f)
	for _, p := range variables {
		r.variables[p.Name] = append(r.variables[p.Name], p.Location.Scalar(p.Value))
	}
}

var (
	iniGroupHeaderRegex   = regex.Lazy(`^\[([\w.-]+)(?::(\w+))?\]\s*(?:[#;].*)?$`)
	iniAssignmentRegex    = regex.Lazy(`^[\w.-]+\s*=`)
	allOrBrokerGroupRegex = regex.Lazy(`^(?:all|` + brokerGroupPattern + `)$`)
)

// readINIInventory returns the groups of an inventory in INI format, and the variables of those that include brokers.
func readINIInventory(f File) (groups []hostGroup, variables []Property) {
	if extension := path.Ext(f.Path); extension == ".toml" || IsScript(f.Path) {
		return nil, nil
	}
	at := f.At(0)
	section := []string{"", "", "none"}
	for line := range strings.Lines(f.Text) {
		at.Line++
		line = strings.TrimSpace(line)
		switch parts := iniGroupHeaderRegex().FindStringSubmatch(line); {
		case parts != nil:
			section = parts
			if parts[2] != "vars" {
				groups = append(groups, hostGroup{name: parts[1], at: at})
			}
		case line == "" || line[0] == '#' || line[0] == ';':
		case section[2] == "" && !iniAssignmentRegex().MatchString(line): // Otherwise the file has settings.
			groups[len(groups)-1].hosts = appendHosts(groups[len(groups)-1].hosts, strings.Fields(line)[0])
		case section[2] == "children":
			groups[len(groups)-1].children = append(groups[len(groups)-1].children, strings.Fields(line)[0])
		case section[2] == "vars" && allOrBrokerGroupRegex().MatchString(section[1]):
			name, value, _ := strings.Cut(line, "=")
			variables = append(variables, Property{
				Name: strings.TrimSpace(name), Value: strings.Trim(value, ` "'`), Location: at,
			})
		}
	}
	return withChildren(groups), variables
}

var groupNameRegex = regex.Lazy(`^[\w.-]+$`)

// yamlGroups returns the groups of an inventory in YAML. A single host may be a scalar, but only in a file that is
// named like an inventory, because applications list their brokers that way too.
func yamlGroups(n *yamltree.Node, isInventory bool) []hostGroup {
	var groups []hostGroup
	var add func(n *yamltree.Node)
	add = func(n *yamltree.Node) {
		for _, e := range n.EntriesOrNil() {
			list := e.Value.Get("hosts")
			children := e.Value.Get("children")
			if list == nil && children == nil {
				continue
			}
			g := hostGroup{name: e.Key, children: children.Keys(), at: cmp.Or(list, children).Location()}
			for _, name := range list.Keys() {
				g.hosts = appendHosts(g.hosts, name)
			}
			host := list.TrimmedText()
			if isInventory && e.Value.Get("vars") != nil && groupNameRegex().MatchString(host) {
				g.hosts = []string{host}
			}
			if len(g.hosts)+len(g.children) > 0 {
				groups = append(groups, g)
			}
			add(children)
		}
	}
	add(n)
	return withChildren(groups)
}

var hostRangeRegex = regex.Lazy(`^([^\[]*)\[(?:(\d{1,3}):(\d{1,3})|([a-z]):([a-z]))\]([^\[]*)$`)

// appendHosts appends a host, or each host of a range such as kafka[01:03] or kafka-[a:c].
func appendHosts(hosts []string, name string) []string {
	parts := hostRangeRegex().FindStringSubmatch(name)
	if parts == nil || len(hosts) > maxHosts {
		return append(hosts, name)
	}
	first, _ := strconv.Atoi(parts[2]) // Letters are handled below.
	last, _ := strconv.Atoi(parts[3])
	if parts[4] != "" {
		first, last = int(parts[4][0]), int(parts[5][0])
	}
	for i := first; i <= last; i++ {
		hosts = append(hosts, parts[1]+strconv.Itoa(i)+parts[6])
	}
	return hosts
}

// withChildren gives each group the hosts of its descendants and of its other sections, sorted and without duplicates.
func withChildren(groups []hostGroup) []hostGroup {
	if len(groups) > maxHosts {
		return nil
	}
	own := map[string]hostGroup{}
	for _, g := range groups {
		own[g.name] = hostGroup{
			hosts: append(own[g.name].hosts, g.hosts...), children: append(own[g.name].children, g.children...),
		}
	}
	for i := range groups {
		var hosts []string
		names := []string{groups[i].name}
		isSeen := map[string]bool{}
		for k := 0; k < len(names) && len(hosts)+len(names) <= maxHosts; k++ {
			g := own[names[k]]
			if !isSeen[names[k]] {
				isSeen[names[k]] = true
				hosts = append(hosts, g.hosts[:min(len(g.hosts), maxHosts)]...)
				names = append(names, g.children[:min(len(g.children), maxHosts)]...)
			}
		}
		groups[i].hosts = nil
		if len(hosts)+len(names) <= maxHosts {
			slices.Sort(hosts)
			groups[i].hosts = slices.Compact(hosts)
		}
	}
	return groups
}

var (
	brokerGroupRegex     = regex.Lazy("^(?:" + brokerGroupPattern + ")$")
	controllerGroupRegex = regex.Lazy("^(?:" + controllerGroupPattern + ")$")
	zooKeeperGroupRegex  = regex.Lazy("^(?:" + zooKeeperGroupPattern + ")$")
)

// findGroup returns the group whose name matches a pattern. Of several, it prefers one that is named after brokers,
// and then the largest, which usually includes the others.
func findGroup(groups []hostGroup, pattern regex.Pattern) (found hostGroup) {
	rank := func(g hostGroup) []int {
		return []int{min(1, len(g.hosts)), strings.Count(g.name, "broker"), len(g.hosts)}
	}
	for _, g := range groups {
		if pattern().MatchString(g.name) && (found.name == "" || slices.Compare(rank(g), rank(found)) > 0) {
			found = g
		}
	}
	return found
}

// describeHosts counts the brokers, and the controllers or ZooKeeper servers, of an inventory. Controllers on the hosts
// of brokers fail together with them, as in combined mode.
func (c *Cluster) describeHosts(groups []hostGroup) {
	brokers := findGroup(groups, brokerGroupRegex)
	zooKeepers := firstPresent(findGroup(groups, zooKeeperGroupRegex).count())
	c.Brokers = firstPresent(brokers.count())
	c.hosts = brokers.hosts
	c.Controllers = firstPresent(zooKeepers, c.Controllers)
	c.ZooKeeper = zooKeepers
	if controllers := findGroup(groups, controllerGroupRegex); controllers.count().Value != "" {
		c.setControllers(controllers.count(), slices.Contains(brokers.hosts, controllers.hosts[0]))
		c.ZooKeeper = Property{}
	}
}

// importAnsibleInventory counts the brokers in an inventory in INI format, and reports whether f is one.
func (r *reader) importAnsibleInventory(f File) bool {
	if !strings.Contains(f.Text, "\n[") && !strings.HasPrefix(f.Text, "[") {
		return false
	}
	groups := groupsOf(f)
	brokers := findGroup(groups, brokerGroupRegex)
	if len(brokers.hosts) == 0 {
		return false
	}
	c := &Cluster{Name: f.Path, Format: ansibleFormat, Location: brokers.at}
	c.describeHosts(groups)
	r.addAnsibleCluster(c)
	return true
}
