"""Transactions whose order matters, raced on purpose. See README.md."""
