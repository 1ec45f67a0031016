package environment

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/stage"
)

func isStage(word string) bool {
	_, ok := stage.Of(word)
	return ok
}

// isGeneric reports whether a word describes a kind of file, as opposed to naming a service or a topic.
func isGeneric(word string) bool {
	switch word {
	case "kafka", "msk", "strimzi", "broker", "cluster", "topic", "topics", "server", "client", "producer", "consumer",
		"app", "apps", "application",
		"appsettings", "bootstrap", "config", "configs", "conf", "configmap", "settings", "values", "vars", "env",
		"envs", "environment", "overlay",
		"override", "overrides", "docker", "compose", "k8s", "kubernetes", "helm", "terraform", "infra", "deploy",
		"deployment", "template", "stack",
		"full", "setup", "start", "run", "scripts", "tools", "utils", "data", "resources", "unit", "integration",
		"load", "smoke", "system",
		"functional", "performance", "for", "gitlab", "yaml", "yml", "json", "properties", "tfvars", "auto",
		"kustomization", "chart":
		return true
	}
	return isNumber(word) || stage.IsRegion(word)
}

// isApplication reports whether a word describes a program that may be deployed, as in demo-producer.
func isApplication(word string) bool {
	return slices.Contains([]string{"producer", "consumer", "client", "app", "application"}, word)
}

func isNumber(word string) bool { return strings.Trim(word, "0123456789") == "" }

// isSpecific reports whether a word may name a service or a topic.
func isSpecific(word string) bool { return !isStage(word) && !isGeneric(word) }

// isEnvironmentsFolder reports whether each child of a folder is an environment.
func isEnvironmentsFolder(name string) bool {
	return slices.Contains([]string{
		"env", "envs", "environment", "environments", "overlays", "clusters", "inventory", "inventories",
	}, strings.ToLower(name))
}

// isCommonName reports whether a child of such a folder holds what the environments share.
func isCommonName(name string) bool {
	return strings.HasPrefix(name, "_") || slices.Contains([]string{
		"base", "bases", "common", "shared", "all", "default", "defaults", "global", "components", "modules",
		"template", "templates",
		"group_vars", "host_vars", "values", "terraform", "kustomization", "src",
	}, strings.ToLower(name))
}
