package inventory

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// This file expands the loops of Ansible's tasks.

// loopKeys are the keys of a task that repeat it.
const loopKeys = "loop with_items with_list with_dict"

// loopItems returns the items of a task's loop. It returns one nil item if the task has no loop,
// and none if they are unknown.
func (r *reader) loopItems(task *yamltree.Node) []*yamltree.Node {
	loop := nodeAt(task, loopKeys)
	if loop == nil {
		return []*yamltree.Node{nil}
	}
	if items := loop.ItemsOrNil(); len(items) == 1 && task.Get("with_items") != nil { // It flattens a list in the list.
		if inner := r.evaluateJinja(items[0].TrimmedText(), loop.File, nil); len(inner.ItemsOrNil()) > 0 {
			return inner.Items
		}
	}
	loop = cmp.Or(r.evaluateJinja(loop.TrimmedText(), loop.File, nil), loop)
	if task.Get("with_dict") != nil {
		loop = applyFilter("dict2items", loop)
	}
	return loop.ItemsOrNil()
}

// findLoopTasks returns the tasks of a file if any of them has a loop.
func (r *reader) findLoopTasks(f File) []ansibleTask {
	if !strings.Contains(f.Text, "{{") || !clue.ContainsAny(f.Text, "loop:", "with_") {
		return nil
	}
	return findTasks(r.documentAt(f.Path), "")
}

// importLoopedCommand adds a topic for each item of the loop around a kafka-topics command. It reports whether the
// command is in a loop whose items are known.
func (r *reader) importLoopedCommand(command Property, tasks []ansibleTask, variables []Property) bool {
	var task *yamltree.Node
	for _, other := range tasks {
		if other.task.Line <= command.Line && (task == nil || other.task.Line >= task.Line) {
			task = other.task
		}
	}
	items := r.loopItems(task)
	if !strings.Contains(command.Value, "--create") || len(items) == 0 || items[0] == nil ||
		len(items) > maxLoopWords || len(r.Topics) > maxLoopTopics {
		return false
	}
	if name := task.TextAt("loop_control", "loop_var"); name != "" {
		command.Value = regexp.MustCompile(`(\{\{-?\s*)`+regexp.QuoteMeta(name)+`\b`).ReplaceAllString(command.Value,
			"${1}item")
	}
	for _, item := range items {
		for _, t := range createdTopics(r.readOptions(command, variables, item)) {
			if t.Name == "" || strings.ContainsAny(t.Name, "${") {
				r.addCreatedTopic(t)
			} else {
				r.addAnsibleTopic(t, true)
			}
		}
	}
	return true
}
