package inventory

import (
	"path"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/dependency"
)

// importDependencies finds the client libraries of all applications. It then empties the dependency
// files, so that the other importers do not search them.
func (r *reader) importDependencies() {
	var names []string
	texts := map[string]string{}
	for i, f := range r.files {
		if dependency.IsFile(f.Path) {
			names, texts[path.Clean(f.Path)], r.files[i].Text = append(names, f.Path), f.Text, ""
		}
	}
	r.dependencies = dependency.NewFinder(names, func(name string) string { return texts[name] })
	for _, name := range names {
		if clients, root := r.dependencies.ClientsOf(path.Dir(name)); len(clients) > 0 && !slices.Contains(r.projectRoots, root) {
			r.Libraries, r.projectRoots = append(r.Libraries, clients...), append(r.projectRoots, root)
		}
	}
}

// librariesOfContainer returns the libraries of the project whose folder has the container's name. Without
// one, it returns those of the project that contains the container's definition, which may not be its source.
func (r *reader) librariesOfContainer(a *Application) []dependency.Client {
	if i := slices.IndexFunc(r.projectRoots, func(root string) bool { return a.isCalled(path.Base(root)) }); i >= 0 {
		clients, _ := r.dependencies.ClientsOf(r.projectRoots[i])
		return clients
	}
	clients, _ := r.dependencies.ClientsOf(path.Dir(a.File))
	for i := range clients {
		clients[i].Doubt = "the container may not be built from " + clients[i].File
	}
	return clients
}
