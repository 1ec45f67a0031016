package parse

import "github.com/kafkasim/kafkasim/scenarios/scenario"

type fileUser struct {
	name, from value[string]
	config     value[[]scenario.Setting]
}

func userForm(dst *value[fileUser]) form {
	return mapForm(dst, func(f *fileUser) shape {
		return shape{"a user", []field{
			{"name", "what producers and consumers call it in user", false, nameForm(&f.name)},
			{"config", "its quotas, which all its clients share, as in {producer_byte_rate: 10 MB/s}; none", false, settingsForm(&f.config)},
			{"from", "a file with KafkaUsers of Strimzi, for each of which this stands; keys beside it come first", false, textForm(&f.from)},
		}}
	})
}
