package clients

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// Rates has the records per second that one process of a client program may send or process. The program journals each
// of them.
type Rates struct{ Send, Process float64 }

var maxRates = map[scenario.Client]Rates{
	scenario.FranzGo:     {100_000, 100_000},
	scenario.Java:        {50_000, 50_000},
	scenario.Sarama:      {20_000, 20_000},
	scenario.KafkaGo:     {20_000, 20_000},
	scenario.Librdkafka:  {5000, 5000},
	scenario.KafkaPython: {2000, 2000},
	scenario.AIOKafka:    {2000, 2000},
	scenario.KafkaJS:     {200, 600}, // Each record is a request. A core of 2 GHz completes about 250 per second.
}

// MaxRates returns the limits of a library's client program.
func MaxRates(library scenario.Client) Rates { return maxRates[library] }
