package kafkaconfig

// A Setting is one name-value pair from a scenario file: a Kafka setting under config, a client
// option under client_options, or a key of an inline hardware profile. Value is the text as
// written, without quotes. Lines and columns start at 1. If the setting comes from the n-th --set
// override, its line numbers are -n.
type Setting struct {
	Name, Value            string
	Line, Column           int // position of the setting's name in the scenario file
	ValueLine, ValueColumn int // position of the setting's value in the scenario file
	// ImportLocation is the setting's position in an imported file, or "" if it was not imported.
	// For an imported setting, Line and Column give the place where the scenario file names the
	// imported file.
	ImportLocation string `json:"-"`
	// name of the framework, such as Spring Boot, whose default this value is; "" if set explicitly
	DefaultSource string `json:"-"`
	// Status is what the simulation does with the setting. Reason explains any status other than Modelled.
	Status SettingStatus `json:"-"`
	Reason string        `json:"-"`
}
