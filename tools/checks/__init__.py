"""The steps of tools/check.py, and what runs them."""
