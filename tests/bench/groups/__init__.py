"""The groups of measurements of tests/bench/compare."""
