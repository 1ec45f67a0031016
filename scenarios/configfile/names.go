package configfile

import "strings"

// DottedName converts an environment variable such as LOG_DIRS to a property name, as Kafka's
// KafkaDockerWrapper.scala does.
func DottedName(variable string) string {
	return strings.NewReplacer("___", "-", "__", "_", "_", ".").Replace(strings.ToLower(variable))
}
