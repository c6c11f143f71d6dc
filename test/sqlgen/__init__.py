"""A seeded generator of schemas and concurrent SQL, with its oracle. README.md describes the modules."""
