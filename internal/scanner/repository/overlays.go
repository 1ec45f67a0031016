package repository

import (
	"iter"
	"path"
	"slices"

	"github.com/kafkasim/kafkasim/internal/scanner/environment"
)

// This file decides which kustomizations are deployed, as opposed to being parts of others.

type buildSelection struct {
	*resolution
	builds  []plannedBuild
	usedBy  map[string][]string // the entries of the builds that include a kustomization
	isBuilt map[string]bool     // by folder
	stageOf func(name string) environment.Stage
}

// findBuilds returns the builds of Flux and Argo CD, and one for each further kustomization that is deployed.
func (s *resolution) findBuilds(kustomizations []string, gitOps []build) []plannedBuild {
	c := &buildSelection{
		resolution: s,
		usedBy:     map[string][]string{},
		isBuilt:    map[string]bool{},
		stageOf:    environment.Stages(kustomizations),
	}
	for _, b := range gitOps {
		c.add(b)
	}
	isIncluded := map[string]bool{}
	for _, name := range kustomizations {
		for _, reference := range s.readKustomization(name).References {
			isIncluded[s.kustomizationIn(reference.Resolve(path.Dir(name)))] = true
		}
	}
	c.addEach(slices.All(kustomizations), func(name string) bool { return !isIncluded[name] && c.usedBy[name] == nil })
	// They include each other.
	c.addEach(slices.All(kustomizations), func(name string) bool { return c.usedBy[name] == nil })
	for _, b := range c.builds {
		var included []string
		for _, f := range b.used.files {
			if f.Origins == nil && s.isKustomization(f.Path) {
				included = append(included, f.Path)
			}
		}
		c.addEach(slices.Backward(included), c.isDeployedToo) // An overlay comes before its base.
	}
	return c.builds
}

func (c *buildSelection) addEach(names iter.Seq2[int, string], isWanted func(name string) bool) {
	for _, name := range names {
		if !c.isBuilt[path.Dir(name)] && !c.readKustomization(name).IsComponent && isWanted(name) {
			c.add(build{folder: path.Dir(name), entry: name})
		}
	}
}

func (c *buildSelection) add(b build) {
	in := c.collectInputs(b, nil)
	c.builds = append(c.builds, plannedBuild{
		build: b, related: in, used: in, isDeferred: c.stageOf(b.entry).Kind != environment.Production,
	})
	c.isBuilt[b.folder] = true
	for _, f := range in.patches {
		c.usedBy[f.Path] = append(c.usedBy[f.Path], b.entry)
	}
}

// isDeployedToo reports whether a kustomization that others include is also deployed on its own. It is if it is an
// environment beside one that builds on it, or if production would otherwise not be audited.
func (c *buildSelection) isDeployedToo(name string) bool {
	own := c.stageOf(name)
	users := c.usedBy[name]
	isBeside := func(a, b string) bool { return path.Dir(path.Dir(a)) == path.Dir(path.Dir(b)) }
	switch {
	case own.Name != "" && slices.ContainsFunc(users, func(user string) bool {
		return isBeside(name, user) && c.stageOf(user).Name != "" && c.stageOf(user).Name != own.Name
	}):
		return true
	case own.Kind != environment.Production ||
		slices.ContainsFunc(users, func(user string) bool { return c.stageOf(user).Kind == environment.Production }):
		return false
	}
	// If production has a build of its own, a part that only development includes is for development.
	return own.Name != "" || !slices.ContainsFunc(c.builds, func(b plannedBuild) bool {
		other := c.stageOf(b.entry)
		return other.Kind == environment.Production && (other.Name != "" || isBeside(b.entry, users[0]))
	})
}
