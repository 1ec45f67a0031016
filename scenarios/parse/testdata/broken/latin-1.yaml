scenario: café
duration: 1 min
