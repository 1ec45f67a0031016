package environment

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
)

// environments returns one environment for each cluster in the inventory of the group's files, and one for the
// topics of clusters that the files do not define.
func (g *group) environments(files []inventory.File, found *inventory.Inventory) (all []*Environment) {
	v := g.withoutReplaced(found)
	add := func(cluster string, clusters []*inventory.Cluster, topics []inventory.Topic) {
		part := *v
		part.Clusters = clusters
		part.Topics = topics
		for _, other := range v.Clusters {
			if len(clusters) > 0 && other != clusters[0] {
				leaveOutInstallation(&part, other)
			}
		}
		all = append(all, &Environment{
			Name: g.name, Path: g.path, Kind: g.kind, Files: files, Inventory: &part, group: g, cluster: cluster,
			HasOtherClusters: len(v.Clusters) > 1,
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
		for _, e := range all {
			e.nameAfterCluster(v.Clusters)
		}
		// The first environment gets the table of failures and the cost.
		slices.SortStableFunc(all, func(a, b *Environment) int {
			return -cmp.Compare(len(a.Inventory.Topics), len(b.Inventory.Topics))
		})
	}
	return all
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
		e.Name = strings.TrimPrefix(e.Name+"/"+name, DefaultName+"/")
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
	elements := strings.Split(strings.TrimSuffix(c.File, path.Ext(c.File)), "/")
	switch {
	case shared >= len(elements):
		return ""
	case strings.Contains(elements[shared], c.Name) || shared == len(elements)-1:
		return elements[shared]
	}
	return elements[shared] + "-" + c.Name
}

// SharesClientsWith reports whether two environments are the same files with different clusters.
func (e *Environment) SharesClientsWith(other *Environment) bool { return e.group == other.group }
