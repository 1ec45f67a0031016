package parse

import "github.com/kafkasim/kafkasim/scenarios/scenario"

type rawUser struct {
	name, manifestPath yamlValue[string]
	config             yamlValue[[]scenario.Setting]
}

func userDecoder(dst *yamlValue[rawUser]) decoder {
	return mapDecoder(dst, func(f *rawUser) mapSchema {
		return mapSchema{"a user", []mapField{
			{"name", "what producers and consumers call it in user", false, nameDecoder(&f.name)},
			{"config", "its quotas, which all its clients share, as in {producer_byte_rate: 10 MB/s}; none", false, settingsDecoder(&f.config)},
			{"from", "a file with KafkaUsers of Strimzi, for each of which this stands; keys beside it come first", false, stringDecoder(&f.manifestPath)},
		}}
	})
}
