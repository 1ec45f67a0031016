package environment

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/formats/clue"
	"github.com/kafkasim/kafkasim/internal/formats/configfile"
	"github.com/kafkasim/kafkasim/internal/formats/dependency"
	"github.com/kafkasim/kafkasim/internal/formats/inventory"
	"github.com/kafkasim/kafkasim/internal/regex"
)

// environments returns one environment for each cluster in the inventory of the group's files, and one for the
// topics of clusters that the files do not define.
func (g *group) environments(files []inventory.File, found *inventory.Inventory) (all []*Environment) {
	v := g.withoutReplaced(found)
	add := func(cluster string, clusters []*inventory.Cluster, topics []inventory.Topic) {
		part := *v
		part.Clusters = clusters
		part.Topics = topics
		all = append(all, &Environment{
			Name: g.name, Path: g.path, Kind: g.kind, Files: files, Inventory: &part, group: g, cluster: cluster,
		})
	}
	for i, name := range v.ClusterNames() {
		add(name, v.Clusters[i:i+1], v.TopicsOf(v.Clusters[i]))
	}
	isForeign := func(t inventory.Topic) bool {
		return t.ClusterName != "" &&
			!slices.ContainsFunc(found.Clusters, func(c *inventory.Cluster) bool { return c.Name == t.ClusterName })
	}
	if len(all) == 0 {
		add("", nil, v.Topics)
	} else if foreign := slices.DeleteFunc(v.TopicsOf(nil),
		func(t inventory.Topic) bool { return !isForeign(t) }); len(foreign) > 0 {
		add(foreign[0].ClusterName, nil, foreign)
	}
	if len(all) > 1 {
		g.assignClients(v, all)
		for _, e := range all {
			e.nameAfterCluster(v.Clusters)
		}
		// The first environment gets the table of failures and the cost.
		slices.SortStableFunc(all, func(a, b *Environment) int { return -cmp.Compare(a.size(), b.size()) })
	}
	return all
}

func (e *Environment) size() int {
	return len(e.Inventory.Topics) + len(e.Inventory.Applications) + len(e.Inventory.Programs)
}

func (e *Environment) nameAfterCluster(all []*inventory.Cluster) {
	name := e.cluster
	if c := e.Cluster(); c == nil {
		e.Path = path.Dir(e.Inventory.Topics[0].File)
	} else {
		e.Path = c.File
		if strings.ContainsAny(c.Name, "${/") { // The name is only a placeholder or a path.
			name = folderName(c.File)
		} else if name != c.Name {
			name = cmp.Or(shortName(c, all), c.Name, folderName(c.File))
		}
	}
	if name != e.Name {
		e.Name = strings.TrimPrefix(e.Name+"/"+name, defaultName+"/")
	}
}

// folderName returns the nearest folder above a file whose name is not generic, or else the file's own name.
func folderName(file string) string {
	for folder := path.Dir(file); folder != path.Dir(folder); folder = path.Dir(folder) {
		name := path.Base(folder)
		isListed := isEnvironmentsFolder(path.Base(path.Dir(folder)))
		if !isCommonName(name) &&
			(isListed || (!isGeneric(name) && !isEnvironmentsFolder(name) && name != "files" && name != "roles")) {
			return name
		}
	}
	name, _, _ := strings.Cut(path.Base(file), ".")
	return name
}

// shortName returns the name of a cluster with the outermost folder or file that its namesakes lack, or "".
func shortName(c *inventory.Cluster, all []*inventory.Cluster) string {
	shared := 0
	for _, other := range all {
		if other != c && other.Name == c.Name {
			shared = max(shared, clue.Nearness(c.File, other.File))
		}
	}
	elements := strings.Split(strings.TrimPrefix(strings.TrimSuffix(c.File, path.Ext(c.File)), "./"), "/")
	switch {
	case shared >= len(elements):
		return ""
	case strings.Contains(elements[shared], c.Name) || shared == len(elements)-1:
		return elements[shared]
	}
	return elements[shared] + "-" + c.Name
}

// assignClients leaves each application and program only in the environments whose cluster it addresses, or else
// whose cluster is in the same chart. If there is none, it stays in all.
func (g *group) assignClients(v *inventory.Inventory, all []*Environment) {
	homes := map[configfile.Location][]*Environment{} // of an application or a program
	for i := range v.Applications {
		a := &v.Applications[i]
		homes[a.Location] = append(homes[a.Location], g.findHomes(all, hostsOf(a), a.File)...)
	}
	for _, p := range slices.Concat(v.Programs, v.Programs) { // Twice, because programs may share settings.
		own := append(g.findHomes(all, p.Hosts, ""), homes[p.Location]...)
		places := []configfile.Location{p.Location}
		for i := range v.Applications {
			if a := &v.Applications[i]; mayConfigure(a, p) {
				own = append(own, homes[a.Location]...)
				places = append(places, a.Location)
			}
		}
		own = slices.DeleteFunc(slices.Clone(all), func(e *Environment) bool { return !slices.Contains(own, e) })
		for _, at := range places {
			homes[at] = own
		}
	}
	for _, e := range all {
		keepClients(e.Inventory, func(a *inventory.Application) bool {
			return len(homes[a.Location]) == 0 || slices.Contains(homes[a.Location], e)
		})
	}
}

// mayConfigure reports whether an application must stay with a program, because each is misread without the other.
func mayConfigure(a *inventory.Application, p *inventory.Program) bool {
	return p.IsConfiguredBy(a) ||
		(len(a.Libraries) > 0 && len(p.Libraries) > 0 && a.Libraries[0].File == p.Libraries[0].File)
}

// keepClients removes the other applications and programs from an inventory, with the libraries that only they use.
func keepClients(v *inventory.Inventory, isKept func(*inventory.Application) bool) {
	isUsed := map[string]bool{} // by dependency file
	isRemoved := func(a *inventory.Application) bool {
		for i := range a.Libraries {
			isUsed[a.Libraries[i].File] = isUsed[a.Libraries[i].File] || isKept(a)
		}
		return !isKept(a)
	}
	v.Applications = slices.DeleteFunc(slices.Clone(v.Applications), func(a inventory.Application) bool {
		return isRemoved(&a)
	})
	v.Programs = slices.DeleteFunc(slices.Clone(v.Programs), func(p *inventory.Program) bool {
		return isRemoved(&p.Application)
	})
	v.Libraries = slices.DeleteFunc(slices.Clone(v.Libraries), func(c dependency.Client) bool {
		used, hasOwner := isUsed[c.File]
		return hasOwner && !used
	})
}

// hostsOf returns the hosts in the settings of an application that seem to list brokers.
func hostsOf(a *inventory.Application) (hosts []string) {
	for _, p := range a.Properties {
		if clue.ContainsAny(strings.ToLower(p.Name), "bootstrap", "broker", "kafka") {
			hosts = append(hosts, inventory.BrokerHosts(configfile.WithDefaults(p.Value))...)
		}
	}
	return hosts
}

// findHomes returns the environments whose cluster has one of the hosts, or else comes from the same chart as a file.
func (g *group) findHomes(all []*Environment, hosts []string, file string) []*Environment {
	addressed := slices.DeleteFunc(slices.Clone(all), func(e *Environment) bool {
		return !slices.ContainsFunc(hosts, e.hasHost)
	})
	candidates := addressed
	if len(addressed) == 0 {
		candidates = all
	}
	inChart := slices.DeleteFunc(slices.Clone(candidates), func(e *Environment) bool {
		return e.Cluster() == nil || g.bases[file] == "" || g.bases[file] != g.bases[e.Cluster().File]
	})
	if len(inChart) > 0 {
		return inChart
	}
	return addressed
}

var (
	mskBrokerPrefixRegex = regex.Lazy(`^b-\d+\.`)
	serviceSuffixRegex   = regex.Lazy(`^(-kafka)?(-bootstrap|-brokers|-headless|-\d+)?$`)
)

// hasHost reports whether a host is named after the environment's cluster, as Strimzi, Helm charts and MSK do it.
func (e *Environment) hasHost(host string) bool {
	names := []string{e.cluster}
	if c := e.Cluster(); c != nil {
		names = []string{c.Name, c.DeployedName}
	}
	service, _, _ := strings.Cut(mskBrokerPrefixRegex().ReplaceAllString(host, ""), ".")
	return slices.ContainsFunc(names, func(name string) bool {
		suffix, found := strings.CutPrefix(service, name)
		return name != "" && (service == strings.ReplaceAll(name, "-", "") ||
			(found && serviceSuffixRegex().MatchString(suffix)))
	})
}
