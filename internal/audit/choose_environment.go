package audit

import (
	"slices"

	"github.com/kafkasim/kafkasim/internal/scanner/environment"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/stage"
)

// PreferredTarget returns the first environment that has a scenario. It prefers production, and then a
// cluster that the files define. If production deploys nothing, it prefers a cluster for development to an
// assumed one.
func (p *Project) PreferredTarget() *Target {
	all := p.Targets
	for _, isPreferred := range []func(*Target) bool{
		func(t *Target) bool { return t.Err == nil },
		(*Target).describesProduction,
		(*Target).hasOwnCluster,
		func(t *Target) bool { return t.Kind == environment.Production },
		func(t *Target) bool { return t.Err == nil && t.Cluster() != nil },
	} {
		if slices.ContainsFunc(all, isPreferred) {
			all = slices.DeleteFunc(slices.Clone(all), func(t *Target) bool { return !isPreferred(t) })
		}
	}
	return all[0]
}

// describesProduction reports whether an environment is for production, and has a name or deploys something. Every
// environment has the topics that source code creates, and a Compose service may only join a cluster for development.
func (t *Target) describesProduction() bool {
	if t.Err != nil || t.Kind != environment.Production {
		return false
	}
	return t.Name != environment.DefaultName || t.Cluster() != nil || len(t.Inventory.Autoscalers) > 0 ||
		slices.ContainsFunc(
			t.Inventory.Topics,
			func(t inventory.Topic) bool { return !inventory.IsSourceFile(t.File) },
		) ||
		slices.ContainsFunc(t.Inventory.Applications, func(a inventory.Application) bool { return a.IsWorkload })
}

// hasOwnCluster reports whether an environment has a cluster that is neither an example nor unused.
func (t *Target) hasOwnCluster() bool {
	return t.Err == nil && t.Cluster() != nil && !t.isExample() && t.Name != environment.UnusedName
}

// isExample reports whether an environment is a folder of examples or documentation.
func (t *Target) isExample() bool {
	named, _ := stage.OfName(t.Name)
	return t.Kind == environment.Development && named.Name == stage.Example
}

// OtherEnvironments returns the names of the environments that a user could choose instead of one, without examples.
func (p *Project) OtherEnvironments(chosen *Target) (names []string) {
	for _, t := range p.Targets {
		if t != chosen && !t.isExample() {
			names = append(names, t.Name)
		}
	}
	return names
}
