package parse

import "strconv"

// Paths are the values of a scenario's file as an Override names them, in the order of the file.
func Paths(source []byte) []string {
	root := loadYAML(&reader{}, source, place{})
	if root == nil {
		return nil
	}
	var all []string
	var walk func(n *node, path string)
	walk = func(n *node, path string) {
		for _, e := range n.entries {
			walk(e.value, path+e.key+".")
		}
		for i, item := range n.items {
			name := item.nameOf()
			if name == "" {
				name = strconv.Itoa(i)
			}
			walk(item, path+name+".")
		}
		if len(n.entries)+len(n.items) == 0 && path != "" {
			all = append(all, path[:len(path)-1])
		}
	}
	walk(root, "")
	return all
}
