package parse

import (
	"cmp"
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
)

// Paths returns the override path of every leaf value in a scenario file, in file order.
func Paths(source []byte) []string {
	root := loadYAML(newParser("", Options{}, ""), source, position{})
	if root == nil {
		return nil
	}
	var all []string
	var walk func(n *node, path string)
	walk = func(n *node, path string) {
		for _, e := range n.Entries {
			walk(e.Value, path+e.Key+".")
		}
		for i, item := range n.Items {
			walk(item, path+cmp.Or(scenariotree.EntryName(item), strconv.Itoa(i))+".")
		}
		if len(n.Entries)+len(n.Items) == 0 && path != "" {
			all = append(all, path[:len(path)-1])
		}
	}
	walk(root, "")
	return all
}
