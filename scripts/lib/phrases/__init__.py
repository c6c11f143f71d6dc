"""The parts of scripts/check-phrases."""
