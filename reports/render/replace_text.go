package render

import "slices"

// replaceText returns copies of blocks in which replace has been applied to the prose. Flags, tables
// and source text are unchanged.
func replaceText(replace func(string) string, blocks ...block) []block {
	replaced := make([]block, len(blocks))
	for i, b := range blocks {
		replaced[i] = replaceTextInBlock(replace, b)
	}
	return replaced
}

func replaceTextInBlock(replace func(string) string, b block) block {
	switch b := b.(type) {
	case section:
		b.blocks = replaceText(replace, b.blocks...)
		return b
	case paragraph:
		b.text = replace(b.text)
		return b
	case bulletList:
		return editCopy(b, func(item *bullet) { item.text = replace(item.text) })
	case timeline:
		return editCopy(b, func(e *timelineEvent) { e.text = replace(e.text) })
	case rackDiagram:
		return editCopy(b, func(r *diagramRack) { r.title = replace(r.title) })
	case summaryList:
		return editCopy(b, func(line *summaryLine) {
			if line.label != suggestedFlagLabel {
				line.text = replace(line.text)
			}
		})
	}
	return b
}

// editCopy returns a copy of list in which edit has been applied to each item.
func editCopy[S ~[]E, E any](list S, edit func(*E)) S {
	list = slices.Clone(list)
	for i := range list {
		edit(&list[i])
	}
	return list
}
