"""The parts of docs/generate_reference.py: one module for each kind of source."""
