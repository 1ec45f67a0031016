package playground

import (
	"encoding/json"
	"path/filepath"

	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
)

// A catalog lists the scenarios and lessons that the page can open.
type catalog struct {
	Served    *listing  `json:"served"`
	Scenarios []listing `json:"scenarios"`
	Lessons   []lesson  `json:"lessons"`
}

type listing struct {
	Name     string `json:"name"`
	Question string `json:"question"`
	Text     string `json:"text"`
}

// A lesson is an entry of tour/lessons.json, with the scenario tour/NAME.yaml.
type lesson struct {
	listing
	Steps json.RawMessage `json:"steps"` // web/types.js documents the fields
}

func newCatalog(config *Config) (c catalog) {
	if config.Name != "" {
		c.Served = &listing{
			filepath.Base(config.Name), "Your scenario", diag.RedactYAML(string(textfile.Normalize(config.Source))),
		}
	}
	embedded := scenarios.Embedded()
	for _, question := range scenarios.Questions {
		for _, e := range embedded {
			if e.Question == question && e.Folder != "verify" {
				c.Scenarios = append(c.Scenarios, listing{e.Name, question, string(e.Source)})
			}
		}
	}
	if err := json.Unmarshal(readTourFile("lessons.json"), &c.Lessons); err != nil {
		panic("playground: " + err.Error())
	}
	for i := range c.Lessons {
		c.Lessons[i].Text = string(readTourFile(c.Lessons[i].Name + ".yaml"))
	}
	return c
}

func readTourFile(name string) []byte {
	text, err := files.ReadFile("tour/" + name)
	if err != nil {
		panic("playground: " + err.Error())
	}
	return text
}
