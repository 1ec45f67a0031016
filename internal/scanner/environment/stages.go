package environment

import (
	"path"
	"strings"
)

// A Stage is the environment that a word in a path, such as prod or staging, names. The zero value is for a path
// without such a word.
type Stage struct {
	Name string
	Kind Kind
}

// Stages returns a function that gives the stage of a file which selects a variant of a deployment. It considers
// the other variants, and ignores the folders above the one that contains them all.
func Stages(variants []string) func(name string) Stage {
	var roots []string
	if len(variants) > 0 {
		root := path.Dir(path.Dir(variants[0]))
		for _, name := range variants {
			for root != path.Dir(root) && !strings.HasPrefix(name, root+"/") {
				root = path.Dir(root)
			}
		}
		roots = []string{root}
	}
	b := newLabeller(roots, variants)
	return func(name string) Stage {
		if l := b.label(name, variantFile); l.hasStage {
			return Stage{l.name, l.kind}
		}
		return Stage{}
	}
}
