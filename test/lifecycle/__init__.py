"""One seeded test of the whole product. See README.md."""
