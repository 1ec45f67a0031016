package configfile

import (
	"path"
	"slices"
	"strings"
)

// DottedName converts an environment variable such as LOG_DIRS to a property name, as Kafka's
// KafkaDockerWrapper.scala does.
func DottedName(variable string) string {
	if !strings.Contains(variable, "__") {
		return strings.ReplaceAll(strings.ToLower(variable), "_", ".")
	}
	return strings.NewReplacer("___", "-", "__", "_", "_", ".").Replace(strings.ToLower(variable))
}

// ApplicationDir returns the root folder of the application that a configuration file belongs to.
func ApplicationDir(file string) string {
	dir := path.Dir(file)
	for slices.Contains([]string{"config", "configs", "conf", "settings", "src"}, path.Base(dir)) {
		dir = path.Dir(dir)
	}
	return dir
}
