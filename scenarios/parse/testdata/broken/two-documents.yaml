scenario: one
duration: 1 min
---
scenario: two
duration: 1 min
