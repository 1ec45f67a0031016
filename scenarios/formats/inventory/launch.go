package inventory

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file reads the environment variables that Dockerfiles, start scripts and Terraform give to an application.
// It takes only those for acks and replication factors, because an address alone does not show a client.

var scriptNameRegex = regex.Lazy(`(?i)\.(?:sh|bash|zsh|bat|cmd|ps1|mk)$|^(?:makefile|justfile)$`)

// IsScript reports whether a file consists of commands.
func IsScript(name string) bool {
	return scriptNameRegex().MatchString(path.Base(name))
}

// IsTiltfile reports whether a file configures Tilt, which runs an application on a developer's cluster.
func IsTiltfile(name string) bool { return strings.HasPrefix(path.Base(name), "Tiltfile") }

var dockerfileNameRegex = regex.Lazy(`(?i)(?:^|\.)(?:docker|container)file(?:$|[._-])`)

// IsDockerfile reports whether a file describes how to build an image.
func IsDockerfile(name string) bool {
	return dockerfileNameRegex().MatchString(path.Base(name))
}

var (
	envInstructionRegex  = regex.Lazy(`(?i)^\s*ENV\s`)
	exportStatementRegex = regex.Lazy(`^\s*(?:export|declare -x)\s`)
)

// importLaunchVariables must run after all containers have been imported.
func (r *reader) importLaunchVariables() {
	for _, f := range r.files {
		switch {
		case IsDockerfile(f.Path):
			r.addDefaultVariables(f, variablesAfter(f, envInstructionRegex))
		case IsScript(f.Path) && len(r.files) > 1:
			r.addDefaultVariables(f, variablesAfter(f, exportStatementRegex))
		case path.Ext(f.Path) == ".tf":
			r.importTerraformVariables(f)
		}
	}
}

func isLaunchVariable(s clue.Setting) bool {
	return configfile.IsEnvVarName(s.Key) && (s.Name == clue.Acks || s.Name == clue.ReplicationFactor)
}

// variablesAfter returns the variables with plain values in the statements that start with a pattern.
func variablesAfter(f File, keyword regex.Pattern) (all []Property) {
	settings := clue.Settings(f.Text)
	if len(settings) == 0 {
		return nil
	}
	lines := strings.Split(f.Text, "\n")
	isInStatement := make([]bool, len(lines))
	for i, line := range lines {
		isInStatement[i] = keyword().MatchString(line) ||
			(i > 0 && isInStatement[i-1] && strings.HasSuffix(strings.TrimSpace(lines[i-1]), `\`))
	}
	for _, s := range settings {
		if isLaunchVariable(s) && s.Value != "" && isInStatement[s.Line-1] {
			all = append(all, Property{
				Name: s.Key, Value: s.Value, Location: f.At(s.Line),
			})
		}
	}
	return all
}

// addDefaultVariables adds the variables of an image or a script to the containers that run the application in its
// folder. Without such a container, they stand for one, except for those that any container sets itself.
func (r *reader) addDefaultVariables(f File, variables []Property) {
	if len(variables) == 0 {
		return
	}
	r.ledger.record(&Inventory{Applications: []Application{{Properties: variables}}})
	a := Application{
		Name:       r.applicationAround(f.Path),
		Location:   variables[0].Location,
		Properties: configfile.Override(nil, variables),
	}
	isDeployed := false
	for i := range r.Applications {
		switch c := &r.Applications[i]; {
		case !c.IsContainer():
		case c.runs(a.Name):
			c.Properties = configfile.Override(variables, c.Properties)
			isDeployed = true
		case !r.isProject(c.Name): // The container may run the image under another name.
			a.Properties = slices.DeleteFunc(a.Properties, func(p Property) bool {
				_, isSet := configfile.Find(c.Properties, p.Name)
				return isSet
			})
		}
	}
	if !isDeployed {
		r.addApplication(a)
	}
}

// isProject reports whether a name is that of a folder with a dependency on a Kafka client.
func (r *reader) isProject(name string) bool {
	return slices.ContainsFunc(r.projectRoots, func(root string) bool {
		return isSameWorkloadName(name, path.Base(root))
	})
}

// applicationAround returns the name of the application in whose project a file lies.
func (r *reader) applicationAround(file string) string {
	_, root := r.dependencies.ClientsOf(path.Dir(file))
	root = cmp.Or(root, path.Dir(file))
	var names []string
	for i := range r.Applications {
		a := &r.Applications[i]
		if configfile.IsFrameworkFile(a.File) && a.Line == 0 && (root == "." || strings.HasPrefix(a.File, root+"/")) {
			names = append(names, a.Name)
		}
	}
	if len(names) == 1 {
		return names[0]
	}
	return cmp.Or(strings.Trim(path.Base(root), "./"), "application")
}

var (
	terraformNameRegex      = regex.Lazy(`^(?:resource +"\w+"|module) +"([\w-]+)"|\bname"? *[=:] *"([a-z][a-z\d-]*)"`)
	terraformReferenceRegex = regex.Lazy(`\b(?:var|local)\.[\w-]+`)
)

// importTerraformVariables imports the variables of the containers and functions in a Terraform file, such as those of
// an ECS task definition. Each is named after the last name before it that is not that of a variable.
func (r *reader) importTerraformVariables(f File) {
	settings := slices.DeleteFunc(clue.Settings(f.Text), func(s clue.Setting) bool { return !isLaunchVariable(s) })
	if len(settings) == 0 {
		return
	}
	m := r.newTerraformModule(path.Dir(f.Path), r.newTerraformFiles())
	lines := strings.Split(f.Text, "\n")
	var a Application
	for i, line := range lines {
		parts := terraformNameRegex().FindStringSubmatch(line)
		if parts != nil {
			r.addApplication(a)
			a = Application{Name: parts[1] + parts[2], Location: f.At(i + 1)}
		}
		for ; len(settings) > 0 && settings[0].ValueLine <= i+1; settings = settings[1:] {
			s := settings[0]
			p := Property{Name: s.Key, Value: s.Value, Location: f.At(i + 1)}
			e := m.definitions[terraformReferenceRegex().FindString(line[max(0, strings.Index(line, s.Key)):])]
			if e != nil {
				p.Value = textOf(m.evaluate(e))
				p.Location = locationOf(m.definitionOf(e).Range())
			}
			if _, isCount := Count(p); !isCount && clue.AcksOf(p.Value) == "" {
				p.Value = unresolvedValue
			}
			if a.Line > 0 {
				a.Properties = append(a.Properties, p)
			}
		}
	}
	r.addApplication(a)
}
