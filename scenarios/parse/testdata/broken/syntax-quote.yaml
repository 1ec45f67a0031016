scenario: broken
description: "a text without an end
duration: 1 min
