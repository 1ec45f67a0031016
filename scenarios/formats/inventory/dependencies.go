package inventory

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/dependency"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// importDependencies finds the client libraries of all applications. It then empties the dependency
// files, so that the other importers do not search them.
func (r *reader) importDependencies(cache *dependency.Cache) {
	var names []string
	texts := map[string]string{}
	r.projectNames = map[string]string{}
	for i, f := range r.files {
		if dependency.IsFile(f.Path) {
			names = append(names, f.Path)
			texts[path.Clean(f.Path)] = f.Text
			r.files[i].Text = ""
			r.projectNames[path.Dir(f.Path)] = cmp.Or(r.projectNames[path.Dir(f.Path)], declaredName(f))
		}
	}
	r.dependencies = dependency.NewFinder(names, func(name string) string { return texts[name] })
	r.dependencies.Cache = cache
	for _, name := range names {
		clients, root := r.dependencies.ClientsOf(path.Dir(name))
		if len(clients) > 0 && !slices.Contains(r.projectRoots, root) {
			r.Libraries = append(r.Libraries, clients...)
			r.projectRoots = append(r.projectRoots, root)
		}
	}
}

var projectNameByFile = map[string]regex.Pattern{
	"go.mod":         regex.Lazy(`(?m)^module +\S*?([\w.-]+)(?:/v\d+)?\s*$`),
	"package.json":   regex.Lazy(`"name" *: *"(?:@[\w.-]+/)?([\w.-]+)"`),
	"pyproject.toml": regex.Lazy(`(?m)^name *= *"([\w.-]+)"`),
	"pom.xml":        regex.Lazy(`<artifactId>([\w.-]+)<`),
}

// declaredName returns the name that a dependency file gives its project, or "".
func declaredName(f File) string {
	pattern := projectNameByFile[path.Base(f.Path)]
	if pattern == nil {
		return ""
	}
	text := f.Text
	if before, rest, hasParent := strings.Cut(text, "<parent>"); hasParent {
		_, after, _ := strings.Cut(rest, "</parent>")
		text = before + after
	}
	if parts := pattern().FindStringSubmatch(text); parts != nil {
		return parts[1]
	}
	return ""
}

// librariesOfContainer returns the libraries of the project that has the name of a container or of its image. Unless
// source code was read, the project that contains the container's definition is a guess.
func (r *reader) librariesOfContainer(a *Application) (clients []dependency.Client) {
	if i := slices.IndexFunc(r.projectRoots, func(root string) bool {
		return a.runs(path.Base(root)) || a.runs(r.projectNames[root])
	}); i >= 0 {
		clients, _ = r.dependencies.ClientsOf(r.projectRoots[i])
	} else if len(r.Programs) == 0 {
		clients, _ = r.dependencies.ClientsOf(path.Dir(a.File))
		for k := range clients {
			clients[k].Doubt = "the container may not be built from " + clients[k].File
		}
	}
	return clients
}
