package kafkaconfig

// A Setting is one entry of a map whose keys are not part of the scenario language: Kafka's dotted
// names in config, a client's own names in client_options, or an inline hardware profile. Value is
// the text as written, without quotes. Positions start at 1. If the entry comes from the n-th
// override, its line numbers are -n.
type Setting struct {
	Name, Value            string
	Line, Column           int // position of the name
	ValueLine, ValueColumn int // position of the value
	// ImportLocation is the setting's location in an imported file. The line and column fields then
	// point to where the scenario names that file.
	ImportLocation string `json:"-"`
	DefaultOf      string `json:"-"` // the framework that supplies this value as a default; "" if set explicitly
	// Status is what the simulation does with the setting. Reason explains any status other than Modelled.
	Status SettingStatus `json:"-"`
	Reason string        `json:"-"`
}
