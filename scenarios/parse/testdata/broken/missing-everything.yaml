description: A scenario of which nothing is there.
